package io.relais.connectors.message;

import static java.util.Objects.requireNonNull;

import io.relais.broker.limit.MessageLimits;
import io.relais.connectors.ConnectorThread;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.Topics;
import io.relais.spi.SourceRecord;
import io.relais.spi.toolkit.Template;
import io.relais.storage.Message;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.Base64;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Publishes the records that a source has read.
///
/// @param topic the topic template, which can use `{key}` and the names of headers
public record SourcePublisher(Template topic, int qos, boolean retain) {
  static final String PUBLISHER_PREFIX = "$source/";

  /// The headers whose record IDs show which data rules a record has already passed through. They
  /// are used to detect a record that would loop back to one of those rules.
  static final List<String> TRAIL = List.of(Envelope.ID, Envelope.VIA);

  private static final int HEADER_CHARS_MAX = 16 << 10;
  private static final long RETRY_MILLIS = 1_000;

  /// Publishes the records, and returns when each message has been stored or delivered as its QoS
  /// requires. Only then may the source acknowledge the records. Blocks while the store has no
  /// room.
  ///
  /// @return the indexes of the records that Relais will never accept
  public BitSet publish(List<SourceRecord> arrivals, ConnectorThread thread)
      throws IOException, InterruptedException {
    var rejected = new BitSet();
    Map<Integer, Message> remaining = new LinkedHashMap<>(); // by the index of the record
    for (int i = 0; i < arrivals.size(); i++) {
      SourceRecord record = arrivals.get(i);
      String name = topic.fill(key -> Objects.requireNonNullElse(value(record, key), ""));
      String problem = problem(record, name, thread);
      if (problem == null) {
        remaining.put(
            i,
            new Message(
                name,
                Message.topicBytes(name),
                record.payload(),
                properties(record),
                qos,
                retain,
                0,
                PUBLISHER_PREFIX + thread.name()));
      } else {
        rejected.set(i);
        thread.onRejected(name, record.payload(), problem);
      }
    }
    while (!attempt(remaining, rejected, thread)) {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      if (!thread.isActive()) {
        throw new IOException("The source has stopped");
      }
    }
    thread.onDelay(null);
    return rejected;
  }

  private @Nullable String problem(SourceRecord record, String name, ConnectorThread thread) {
    for (String key : topic.names()) {
      if (value(record, key) == null) {
        return "The record has no %sfield or header '%s' with a string value, but the topic %s needs one"
            .formatted(key.equals("key") ? "key, and no " : "", key, topic.text());
      }
    }
    if (name.startsWith("$") || !Topics.isPortable(name)) {
      return "Its topic would begin with $, or contain control characters";
    }
    String id = record.headers().get(Envelope.ID);
    if (id != null) {
      String trail = " " + id + " " + record.headers().getOrDefault(Envelope.VIA, "");
      for (StreamState stream : thread.broker().administration().store().streams().all()) {
        if (trail.contains(" " + Envelope.idPrefix(stream.id()))
            && Topics.matches(stream.filter(), name)) {
          return "It comes from the rule %s and would loop back to that rule forever; publish it to another topic"
              .formatted(stream.name());
        }
      }
    }
    return thread.problemWith(name, record.payload().length);
  }

  private static @Nullable String value(SourceRecord record, String name) {
    return name.equals("key") && record.key() != null ? record.key() : record.headers().get(name);
  }

  private static byte[] properties(SourceRecord record) {
    Properties.Builder properties = Properties.builder();
    long chars = 0;
    // add the loop detection headers first, so that they always fit within the size limit
    Set<String> names = new LinkedHashSet<>(TRAIL);
    names.addAll(record.headers().keySet());
    for (String name : names) {
      String value = record.headers().get(name);
      if (value != null
          && chars + 5 + name.length() + value.length() <= HEADER_CHARS_MAX
          && Topics.isPortable(name)
          && Topics.isPortable(value)) {
        chars += 5L + name.length() + value.length();
        add(properties, name, value);
      }
    }
    return PacketEncoder.properties(properties.build());
  }

  private static void add(Properties.Builder properties, String name, String value) {
    if (name.equals(Envelope.RESPONSE_TOPIC) && Topics.problemWithName(value) == null) {
      properties.add(Property.RESPONSE_TOPIC, value);
    } else if (name.equals(Envelope.CORRELATION_DATA)
        && value.length() % 4 == 0
        && value.matches("[A-Za-z0-9+/]*={0,2}")) {
      properties.add(Property.CORRELATION_DATA, Base64.getDecoder().decode(value));
    } else {
      properties.addUser(name, value);
    }
  }

  /// Tries once to publish the messages, and leaves those in `remaining` for which the store has no
  /// room.
  ///
  /// @return whether no message remains
  private static boolean attempt(
      Map<Integer, Message> remaining, BitSet rejected, ConnectorThread thread)
      throws InterruptedException {
    List<Integer> indexes = List.copyOf(remaining.keySet());
    List<Message> messages = List.copyOf(remaining.values());
    var results =
        messages.stream().map(thread.broker().administration().messages()::publish).toList();
    for (int i = 0; i < results.size(); i++) {
      try {
        results.get(i).get();
        thread.onReceived();
        remaining.remove(indexes.get(i));
      } catch (ExecutionException e) {
        Message message = messages.get(i);
        MessageLimits.Violation violation =
            thread.broker().settings().messageLimits().check(message);
        if (violation == null) {
          thread.onDelay(
              "This node has no room for messages: " + requireNonNull(e.getCause()).getMessage());
        } else { // a limit was lowered while the message waited
          remaining.remove(indexes.get(i));
          rejected.set(indexes.get(i));
          thread.onRejected(message.topic(), message.payload(), violation.detail());
        }
      }
    }
    return remaining.isEmpty();
  }
}
