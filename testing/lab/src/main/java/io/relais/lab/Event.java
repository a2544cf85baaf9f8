package io.relais.lab;

import java.util.Locale;

/// One line of a [History], like `12.345 p1 acked 17 lab/data/p1/q2`.
///
/// @param millis since the start of the run
/// @param who a client, a node or `lab`
public record Event(long millis, String who, Kind kind, int number, String text) {
  /// What has happened. The comments name the meanings of `number` and `text`.
  public enum Kind {
    /// A round begins: its number, its faults.
    ROUND,
    /// The faults of the round have ended.
    HEALED,
    /// All nodes are ready. Everything that has been acknowledged until now is due.
    DUE,
    /// What is due and has not arrived is lost.
    DEADLINE,
    /// The cluster did not do what the lab asked for: what that was.
    STUCK,
    /// A node has got a fault that may stop it, in this round.
    ENDANGERED,
    /// A node has ended by itself: its exit code, its last line.
    STOPPED,
    /// A node has raised an alarm: its name.
    ALARM,
    /// A client with a persistent session got a CONNACK: 1 if the session was present, the node.
    CONNECTED,
    /// A subscriber got its SUBACK. A member of a shared group is named `GROUP/MEMBER`.
    SUBSCRIBED,
    /// A message is about to be sent for the first time: its number, its topic.
    SENT,
    /// A message got its PUBACK or PUBREC: its number, its topic.
    ACKED,
    /// The same, with an error.
    REFUSED,
    /// An MQTT 5 client is about to send a message again, because it got no answer: its number, its
    /// topic. The answer may have been a refusal, so later messages may have overtaken it.
    REPEATED,
    /// The connection of a client with a will has ended: the will's number, its topic.
    DIED,
    /// A subscriber has a message: its number, its topic. A QoS 2 message with a packet ID that has
    /// not been released does not count again.
    RECEIVED,
    /// A subscriber with a clean session has a message: its number, or 0 for the SUBACK, its topic.
    FOLLOWED,
    /// A client is about to subscribe, to read a retained message: its topic.
    READING,
    /// It got the retained message: its number, its topic.
    READ,
    /// Its subscription has ended, and brought no message at all: its topic.
    MISSED,
    /// A connection is about to use its session: 1 for the first connection that got a CONNACK.
    USING,
    /// The node has confirmed that.
    USED,
    /// A node has sent something that MQTT does not allow, or that nobody published.
    GARBLED,
    /// For people. The checker ignores it.
    NOTE
  }

  /// @throws IllegalArgumentException if it is not a line of a history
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
