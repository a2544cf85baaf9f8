package io.relais.lab;

import java.util.Locale;

/// One recorded event of a fault test. It is one line of the [History] file, such as `12.345 p1
/// acked 17 lab/data/p1/q2`.
///
/// @param millis the time since the start of the run
/// @param who the name of a client, the name of a node, or `lab` for the test driver
public record Event(long millis, String who, Kind kind, int number, String text) {
  /// The type of an event. Each constant's comment explains what `number` and `text` contain.
  public enum Kind {
    /// A round begins. `number` is the round, and `text` lists its faults.
    ROUND,
    /// The faults of the round have ended.
    HEALED,
    /// All nodes are ready. Every message that has been acknowledged so far is now due for
    /// delivery.
    DUE,
    /// The time for delivery is over. Due messages that have not arrived count as lost.
    DEADLINE,
    /// The cluster did not complete an operation that the test requested. `text` describes the
    /// operation.
    STUCK,
    /// The test has injected a fault that may make this node exit, so an exit during this test
    /// round does not count as a failure.
    ENDANGERED,
    /// A node has exited on its own. `number` is its exit code, and `text` is the last line of its
    /// output.
    STOPPED,
    /// A node has raised an alarm. `text` is the alarm's name.
    ALARM,
    /// A client with a persistent session got a CONNACK. `number` is 1 if the session was present,
    /// and `text` is the node.
    CONNECTED,
    /// A subscriber got its SUBACK. A member of a shared group is named `GROUP/MEMBER`.
    SUBSCRIBED,
    /// A message is about to be sent for the first time. `number` is the message number, and `text`
    /// is the topic.
    SENT,
    /// A message got its PUBACK or PUBREC. `number` is the message number, and `text` is the topic.
    ACKED,
    /// A message got a PUBACK or PUBREC with an error code. `number` is the message number, and
    /// `text` is the topic.
    REFUSED,
    /// An MQTT 5 client is about to resend a message, because it got no acknowledgement. The lost
    /// acknowledgement may have been a refusal, so later messages may have overtaken this one.
    /// `number` is the message number, and `text` is the topic.
    REPEATED,
    /// The connection of a client with a will has ended. `number` is the will's message number, and
    /// `text` is its topic.
    DIED,
    /// A subscriber has received a message. `number` is the message number, and `text` is the
    /// topic. A QoS 2 message that is resent before its PUBREL is not recorded a second time.
    RECEIVED,
    /// A subscriber with a clean session has received a message, or its SUBACK. `number` is the
    /// message number, or 0 for the SUBACK, and `text` is the topic.
    FOLLOWED,
    /// A client is about to subscribe in order to read a retained message. `text` is the topic.
    READING,
    /// A client has received the retained message. `number` is the message number, and `text` is
    /// the topic.
    READ,
    /// A client has subscribed to read a retained message, and has received no message by the time
    /// it unsubscribed. `text` is the topic.
    MISSED,
    /// A client that tests session takeover is about to send a request on a connection that it may
    /// already have replaced with a newer one. `number` identifies the connection, where 1 is the
    /// client's first connection that got a CONNACK.
    USING,
    /// The node has acknowledged a request on a connection that may already have been taken over.
    /// The preceding [#USING] event records the request.
    USED,
    /// The cluster has acknowledged a point. `number` is the point's number.
    WRITTEN,
    /// A query has read all points from a node. `number` is their count, and `text` lists their
    /// numbers as [Ranges].
    STORED,
    /// A node has sent something that MQTT does not allow, or that nobody published.
    GARBLED,
    /// A note for human readers. The checker ignores it.
    NOTE
  }

  /// @throws IllegalArgumentException if `line` is not a valid history line
  static Event parse(String line) {
    String[] words = line.split(" ", 5);
    if (words.length < 4) {
      throw new IllegalArgumentException("Expected SECONDS WHO WHAT NUMBER [TEXT], not: " + line);
    }
    return new Event(
        Math.round(Double.parseDouble(words[0]) * 1_000),
        words[1],
        Kind.valueOf(words[2].toUpperCase(Locale.ROOT)),
        Integer.parseInt(words[3]),
        words.length == 5 ? words[4] : "");
  }

  public String line() {
    String fraction = Long.toString(1_000 + millis % 1_000).substring(1);
    String kindName = kind.name().toLowerCase(Locale.ROOT);
    return (millis / 1_000
            + "."
            + fraction
            + " "
            + who
            + " "
            + kindName
            + " "
            + number
            + " "
            + text)
        .replace('\n', ' ')
        .strip();
  }
}
