package io.relais.formats.protobuf;

import static io.relais.formats.protobuf.ProtoReader.FIXED_32;
import static io.relais.formats.protobuf.ProtoReader.FIXED_64;
import static io.relais.formats.protobuf.ProtoReader.VARINT;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A Sparkplug B payload as it was sent. A [Birth] provides the names and types of its metrics.
///
/// @param millis the timestamp in milliseconds since 1970, or 0 if there is none
/// @param sequence the sequence number, or -1 if there is none
public record Sparkplug(long millis, long sequence, List<Metric> metrics) {
  public static final String NAMESPACE = "spBv1.0/";

  /// The prefix of the topics that hold the retained copies of birth messages. The birth's original
  /// topic follows the prefix.
  public static final String CERTIFICATES = "$sparkplug/certificates/";

  /// Matches a Sparkplug topic. The length of each level is limited, so that the topic is still
  /// valid with the [#CERTIFICATES] prefix.
  ///
  /// The topic may start with a tenant's topic prefix. The pattern accepts any prefix that a tenant
  /// could have, instead of looking up the tenants. So a stored message is read the same way on
  /// every node, and by programs that do not know the tenants.
  private static final Pattern TOPIC =
      Pattern.compile(
          "((?:[^$\\n]{0,127}?/)??spBv1\\.0/LEVEL/[ND])(BIRTH|DATA|CMD|DEATH)((?:/LEVEL){1,2})"
              .replace("LEVEL", "[^/\\n]{1,1000}"));

  /// @param name the name, or an empty string if the metric has only an alias
  /// @param type the type code, or 0 if only the birth declares it
  /// @param value a `Long` with the bits of an integer, or a `Double`, `Boolean`, `String` or
  ///   `byte[]`. Null if the metric has no value or is a data set
  /// @param members the member metrics, if this metric is an instance of a template
  public record Metric(
      String name,
      @Nullable Long alias,
      long millis,
      int type,
      @Nullable Object value,
      List<Metric> members) {}

  /// Returns the levels of a topic or filter that precede [#NAMESPACE], such as a tenant's topic
  /// prefix. Returns null if the topic does not contain the namespace.
  public static @Nullable String prefixOf(String topic) {
    if (topic.startsWith(NAMESPACE)) {
      return "";
    }
    int slash = topic.indexOf("/" + NAMESPACE);
    return slash < 0 ? null : topic.substring(0, slash + 1);
  }

  /// Whether the topic is a birth topic, with or without a prefix.
  public static boolean isBirth(String topic) {
    return topic.contains("BIRTH/") && topic.equals(topicOf("BIRTH", topic));
  }

  /// Returns the topic for another kind of message from the same edge node or device, with the same
  /// prefix.
  ///
  /// @param kind the message type, such as `BIRTH` or `DATA`
  /// @return the topic, or null if the given topic belongs to neither an edge node nor a device
  public static @Nullable String topicOf(String kind, String topic) {
    Matcher parts = TOPIC.matcher(topic);
    return parts.matches() ? parts.group(1) + kind + parts.group(3) : null;
  }

  public static Sparkplug read(byte[] payload) throws InvalidProtobufException {
    long millis = 0;
    long sequence = -1;
    List<Metric> metrics = new ArrayList<>();
    for (var from = new ProtoReader(payload); from.hasNext(); ) {
      switch (from.next()) {
        case 1 -> millis = from.number(VARINT);
        case 2 -> metrics.add(metric(from.inner()));
        case 3 -> sequence = from.number(VARINT);
        case 4 -> {
          if (from.text().equals("SPBV1.0_COMPRESSED")) {
            throw new InvalidProtobufException(
                "it is compressed; turn off compression at the edge node");
          }
        }
        default -> from.skip();
      }
    }
    return new Sparkplug(millis, sequence, metrics);
  }

  private static Metric metric(ProtoReader from) throws InvalidProtobufException {
    String name = "";
    Long alias = null;
    long millis = 0;
    int type = 0;
    boolean isNull = false;
    Object value = null;
    List<Metric> members = List.of();
    while (from.hasNext()) {
      switch (from.next()) {
        case 1 -> name = from.text();
        case 2 -> alias = from.number(VARINT);
        case 3 -> millis = from.number(VARINT);
        case 4 -> type = (int) from.number(VARINT);
        case 7 -> isNull = from.number(VARINT) != 0;
        case 10, 11 -> value = from.number(VARINT);
        case 12 -> value = ProtoReader.decimal(Float.intBitsToFloat((int) from.number(FIXED_32)));
        case 13 -> value = Double.longBitsToDouble(from.number(FIXED_64));
        case 14 -> value = from.number(VARINT) != 0;
        case 15 -> value = from.text();
        case 16 -> value = from.bytes();
        case 18 -> members = members(from.inner());
        default -> from.skip();
      }
    }
    return new Metric(name, alias, millis, type, isNull ? null : value, members);
  }

  private static List<Metric> members(ProtoReader template) throws InvalidProtobufException {
    List<Metric> members = new ArrayList<>();
    boolean isDefinition = false;
    while (template.hasNext()) {
      switch (template.next()) {
        case 2 -> members.add(metric(template.inner()));
        case 5 -> isDefinition = template.number(VARINT) != 0;
        default -> template.skip();
      }
    }
    return isDefinition ? List.of() : members;
  }
}
