package io.relais.connectors.message;

import static java.util.Objects.requireNonNull;

import io.relais.connectors.ConnectorThread;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Topics;
import io.relais.spi.SourceRecord;
import io.relais.storage.Message;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Publishes what a source has read.
///
/// @param topic can use `{key}` and the names of headers
public record Inlet(Template topic, int qos, boolean retain) {
  private static final int HEADER_CHARS_MAX = 16 << 10;
  private static final long RETRY_MILLIS = 1_000;

  /// Returns when each message is where its QoS requires. Only then may the source acknowledge
  /// them. While the store has no room, this waits.
  ///
  /// @return the positions of those that Relais will never accept
  public BitSet publish(List<SourceRecord> arrivals, ConnectorThread thread)
      throws IOException, InterruptedException {
    var rejected = new BitSet();
    List<Message> left = new ArrayList<>();
    for (int i = 0; i < arrivals.size(); i++) {
      SourceRecord one = arrivals.get(i);
      String name = topic.fill(key -> Objects.requireNonNullElse(value(one, key), ""));
      String problem = problem(one, name, thread);
      if (problem == null) {
        left.add(
            new Message(
                name,
                Message.topicBytes(name),
                one.payload(),
                properties(one),
                qos,
                retain,
                0,
                "$source/" + thread.name()));
      } else {
        rejected.set(i);
        thread.onRejected(problem);
      }
    }
    for (left = attempt(left, thread); !left.isEmpty(); left = attempt(left, thread)) {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      if (!thread.isActive()) {
        throw new IOException("The source has stopped");
      }
    }
    thread.onDelay(null);
    return rejected;
  }

  private @Nullable String problem(SourceRecord one, String name, ConnectorThread thread) {
    for (String key : topic.names()) {
      if (value(one, key) == null) {
        return "The record has no %sfield or header '%s' with text, but the topic %s needs one"
            .formatted(key.equals("key") ? "key, and no " : "", key, topic.text());
      }
    }
    if (name.startsWith("$") || !Topics.isPortable(name)) {
      return "Its topic would begin with $, or contain control characters";
    }
    String id = one.headers().get(Envelope.ID);
    if (id != null) {
      for (StreamState stream : thread.broker().administration().store().streams().all()) {
        if (id.startsWith(Envelope.idPrefix(stream.id()))
            && Topics.matches(stream.filter(), name)) {
          return "It comes from the rule %s and would return there forever; publish it to another topic"
              .formatted(stream.name());
        }
      }
    }
    return thread.problemWith(name, one.payload().length);
  }

  private static @Nullable String value(SourceRecord record, String name) {
    return name.equals("key") && record.key() != null ? record.key() : record.headers().get(name);
  }

  private static byte[] properties(SourceRecord one) {
    Properties.Builder properties = Properties.builder();
    long chars = 0;
    for (Map.Entry<String, String> header : one.headers().entrySet()) {
      chars += 5L + header.getKey().length() + header.getValue().length();
      if (chars <= HEADER_CHARS_MAX
          && Topics.isPortable(header.getKey())
          && Topics.isPortable(header.getValue())) {
        properties.addUser(header.getKey(), header.getValue());
      }
    }
    return PacketEncoder.properties(properties.build());
  }

  /// @return those that the store has refused
  private static List<Message> attempt(List<Message> messages, ConnectorThread thread)
      throws InterruptedException {
    var answers =
        messages.stream().map(thread.broker().administration().messages()::publish).toList();
    List<Message> refused = new ArrayList<>();
    for (int i = 0; i < answers.size(); i++) {
      try {
        answers.get(i).get();
        thread.onReceived();
      } catch (ExecutionException e) {
        refused.add(messages.get(i));
        thread.onDelay(
            "This node has no room for messages: " + requireNonNull(e.getCause()).getMessage());
      }
    }
    return refused;
  }
}
