package io.relais.admin.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Converts an OTLP request from JSON to Protobuf. Supports only the fields that [OtlpExporter]
/// uses.
final class OtlpProtobuf {
  private static final int FIXED_64 = 1;
  private static final int SIZED = 2;

  private OtlpProtobuf() {}

  static byte[] encode(JsonNode request) {
    return message("", request);
  }

  private static int number(String parent, String field) {
    return switch (field) {
      case "resourceMetrics", "resource", "scope", "name", "key", "stringValue", "dataPoints" -> 1;
      case "scopeMetrics",
          "metrics",
          "version",
          "description",
          "value",
          "aggregationTemporality",
          "startTimeUnixNano" ->
          2;
      case "isMonotonic", "timeUnixNano" -> 3;
      case "asDouble" -> 4;
      case "gauge" -> 5;
      case "sum" -> 7;
      case "attributes" -> parent.equals("resource") ? 1 : 7;
      default -> throw new IllegalArgumentException("No field of OTLP: " + field);
    };
  }

  private static byte[] message(String name, JsonNode fields) {
    var out = new ByteArrayOutputStream();
    fields.forEachEntry(
        (field, value) -> {
          for (JsonNode element : value.isArray() ? value : List.of(value)) {
            write(number(name, field) << 3, field, element, out);
          }
        });
    return out.toByteArray();
  }

  private static void write(int tag, String field, JsonNode value, ByteArrayOutputStream out) {
    if (value.isDouble() || field.endsWith("UnixNano")) {
      long bits =
          value.isDouble()
              ? Double.doubleToLongBits(value.doubleValue())
              : Long.parseLong(value.stringValue());
      out.write(tag | FIXED_64);
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(Long.reverseBytes(bits)).array());
    } else if (value.isBoolean() || value.isInt()) {
      out.write(tag);
      writeVarint(value.isInt() ? value.intValue() : value.booleanValue() ? 1 : 0, out);
    } else {
      byte[] bytes = value.isObject() ? message(field, value) : value.stringValue().getBytes(UTF_8);
      out.write(tag | SIZED);
      writeVarint(bytes.length, out);
      out.writeBytes(bytes);
    }
  }

  private static void writeVarint(int number, ByteArrayOutputStream out) {
    int rest = number;
    for (; rest > 0x7F; rest >>>= 7) {
      out.write(rest | 0x80);
    }
    out.write(rest);
  }
}
