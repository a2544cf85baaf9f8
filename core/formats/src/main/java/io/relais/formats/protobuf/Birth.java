package io.relais.formats.protobuf;

import io.relais.formats.protobuf.Sparkplug.Metric;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The metric names and types that a Sparkplug birth message declares, which later messages may
/// omit. Immutable.
///
/// They are stored as a string with one line per metric: the alias or `-`, the type, and the name.
public final class Birth {
  private static final int NAME_MAX = 250;
  private static final int SUMMARY_CHARS_MAX = 2_000_000;
  private static final int ARRAY_BYTES_MAX = 1_024;

  /// The type code of an array is the type code of its elements plus this offset.
  private static final int ARRAY = 21;

  /// The size of a number in bytes, indexed by type code.
  private static final int[] BYTES = {0, 1, 2, 4, 8, 1, 2, 4, 8, 4, 8};

  /// @param name the metric's name. A member of a Sparkplug template has a name like `motor.speed`
  /// @param isKnown false if the metric's name, or the sign of its value, is unknown because no
  ///   birth message has declared the metric
  public record Value(String name, long millis, @Nullable Object value, boolean isKnown) {}

  private final String summary;
  private final BirthIndex index;

  public Birth(String summary) {
    this.summary = summary;
    index = BirthIndex.of(summary);
  }

  /// Returns the string with one line per metric that a [Birth] is created from.
  ///
  /// @return an empty string if the payload is not Sparkplug B. That error is reported later, when
  ///   the payload's values are read
  public static String summary(byte[] payload) {
    try {
      var lines = new StringBuilder();
      summarize("", Sparkplug.read(payload).metrics(), lines);
      return lines.toString();
    } catch (InvalidProtobufException e) {
      return "";
    }
  }

  private static void summarize(String prefix, List<Metric> metrics, StringBuilder lines) {
    for (Metric metric : metrics) {
      if (!metric.name().isEmpty() && lines.length() < SUMMARY_CHARS_MAX) {
        String name = name(prefix, metric);
        lines.append(Objects.toString(metric.alias(), "-")).append(' ').append(metric.type());
        lines.append(' ').append(name).append('\n');
        summarize(name + ".", metric.members(), lines);
      }
    }
  }

  private static String name(String prefix, Metric metric) {
    String name = prefix + metric.name().replace('\n', ' ').replace('\r', ' ');
    int end = Math.min(NAME_MAX, name.length());
    return name.substring(0, Character.isHighSurrogate(name.charAt(end - 1)) ? end - 1 : end);
  }

  public List<Value> values(Sparkplug payload) {
    List<Value> values = new ArrayList<>();
    collect("", payload.millis(), payload.metrics(), values);
    return values;
  }

  private void collect(String prefix, long outerMillis, List<Metric> metrics, List<Value> values) {
    for (Metric metric : metrics) {
      BirthIndex.Line declared = null;
      String name = metric.name().isEmpty() ? null : name(prefix, metric);
      if (name == null && metric.alias() != null) {
        declared = index.withAlias(summary, metric.alias());
        name = declared == null ? null : declared.name();
      } else if (name != null && metric.type() == 0) {
        declared = index.withName(summary, name);
      }
      long millis = metric.millis() == 0 ? outerMillis : metric.millis();
      if (name == null) {
        values.add(
            new Value(
                "alias " + metric.alias(), millis, typed(metric.type(), metric.value()), false));
      } else if (metric.members().isEmpty()) {
        int type = metric.type() == 0 && declared != null ? declared.type() : metric.type();
        boolean mayBeNegative = metric.value() instanceof Long bits && bits >>> 31 != 0;
        values.add(
            new Value(name, millis, typed(type, metric.value()), type != 0 || !mayBeNegative));
      } else {
        collect(name + ".", millis, metric.members(), values);
      }
    }
  }

  private static @Nullable Object typed(int type, @Nullable Object value) {
    if (value instanceof byte[] bytes) {
      return type > ARRAY && type - ARRAY < BYTES.length && bytes.length <= ARRAY_BYTES_MAX
          ? numbers(type - ARRAY, bytes)
          : null;
    }
    return value instanceof Long bits ? toInteger(type, bits) : value;
  }

  private static Number toInteger(int type, long bits) {
    return switch (type) {
      case 1 -> (long) (byte) bits;
      case 2 -> (long) (short) bits;
      case 3 -> (long) (int) bits;
      case 5, 6, 7 -> bits & ((1L << (8 * BYTES[type])) - 1);
      case 8 -> ProtoReader.unsigned(bits);
      default -> bits;
    };
  }

  private static List<Number> numbers(int type, byte[] bytes) {
    ByteBuffer from =
        ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length + Long.BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    List<Number> numbers = new ArrayList<>();
    for (int at = 0; at + BYTES[type] <= bytes.length; at += BYTES[type]) {
      numbers.add(
          switch (type) {
            case 9 -> ProtoReader.decimal(from.getFloat(at));
            case 10 -> from.getDouble(at);
            default -> toInteger(type, from.getLong(at));
          });
    }
    return numbers;
  }
}
