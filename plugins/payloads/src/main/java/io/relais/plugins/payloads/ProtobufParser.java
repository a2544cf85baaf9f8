package io.relais.plugins.payloads;

import static java.util.Objects.requireNonNull;

import io.relais.formats.protobuf.InvalidProtobufException;
import io.relais.formats.protobuf.ProtoReader;
import io.relais.plugins.payloads.ProtoFile.Count;
import io.relais.plugins.payloads.ProtoFile.Field;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads one type of Protobuf message into a tree. Enums are converted to their names, bytes to
/// Base64, and timestamps to ISO 8601.
final class ProtobufParser implements Libraries.Parser {
  private final ProtoFile file;
  private final String root;

  ProtobufParser(ProtoFile file, @Nullable String message) {
    this.file = file;
    root = file.choose(message);
  }

  @Override
  public Object parse(byte[] payload) throws Unreadable {
    try {
      requireKnownField(new ProtoReader(payload));
      return message(root, new ProtoReader(payload), new Trees.Budget());
    } catch (InvalidProtobufException | DateTimeException | ArithmeticException e) {
      throw new Unreadable(
          Reason.INVALID_PAYLOAD,
          "The payload cannot be read as the Protobuf message "
              + root
              + ": "
              + e.getMessage()
              + ".");
    }
  }

  /// Rejects a payload that has only unknown fields. Otherwise, a message of another type would be
  /// read as if all fields were 0.
  private void requireKnownField(ProtoReader from) throws InvalidProtobufException {
    while (from.hasNext() && !requireNonNull(file.fields(root)).containsKey(from.next())) {
      from.skip();
      if (!from.hasNext()) {
        throw new InvalidProtobufException("it contains none of that message's fields");
      }
    }
  }

  private Map<String, Object> message(String type, ProtoReader from, Trees.Budget budget)
      throws InvalidProtobufException, Unreadable {
    Map<Integer, Field> fields = requireNonNull(file.fields(type));
    Map<Field, List<Object>> found = new HashMap<>();
    while (from.hasNext()) {
      Field field = fields.get(from.next());
      if (field == null) {
        from.skip();
      } else {
        read(field, from, budget, found.computeIfAbsent(field, unused -> new ArrayList<>()));
      }
    }
    Map<String, Object> members = new LinkedHashMap<>();
    for (Field field : fields.values()) {
      budget.count(0);
      List<Object> values = found.get(field);
      if (values != null) {
        members.put(
            field.name(),
            switch (field.count()) {
              case IMPLICIT, OPTIONAL -> values.getLast();
              case REPEATED -> values;
              case MAP -> entries(values);
            });
      } else if (field.count() == Count.IMPLICIT && file.fields(field.type()) == null) {
        members.put(
            field.name(),
            wireType(field.type()) == ProtoReader.SIZED ? "" : number(field.type(), 0));
      }
    }
    return members;
  }

  private static Object entries(List<Object> entries) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    entries.forEach(
        entry -> map.put(String.valueOf(Trees.at(entry, "key")), Trees.at(entry, "value")));
    return map;
  }

  private void read(Field field, ProtoReader from, Trees.Budget budget, List<Object> into)
      throws InvalidProtobufException, Unreadable {
    String type = field.type();
    int wire = wireType(type);
    if (wire == ProtoReader.SIZED) {
      into.add(
          switch (type) {
            case "string" -> from.text();
            case "bytes" -> Base64.getEncoder().encodeToString(from.bytes());
            default -> unwrapped(type, message(type, from.inner(), budget));
          });
    } else if (field.count() == Count.REPEATED && from.wireType() == ProtoReader.SIZED) {
      for (ProtoReader packed = from.inner(); packed.hasNext(); ) {
        packed.nextPacked(wire);
        into.add(number(type, packed.number(wire)));
      }
    } else {
      into.add(number(type, from.number(wire)));
    }
  }

  private static Object unwrapped(String type, Map<String, Object> message) {
    if (type.equals(ProtoFile.TIMESTAMP)
        && message.get("seconds") instanceof Long seconds
        && message.get("nanos") instanceof Integer nanos) {
      return Instant.ofEpochSecond(seconds, nanos).toString();
    }
    return switch (type) {
      case "google.protobuf.Struct" -> message.getOrDefault("fields", Map.of());
      case "google.protobuf.ListValue" -> message.getOrDefault("values", List.of());
      // NaN represents null: it produces no field, and becomes null in JSON.
      case "google.protobuf.Value" -> message.values().stream().findAny().orElse(Double.NaN);
      default ->
          type.startsWith("google.protobuf.") && type.endsWith("Value")
              ? message.getOrDefault("value", message)
              : message;
    };
  }

  private int wireType(String type) {
    return switch (type) {
      case "double", "fixed64", "sfixed64" -> ProtoReader.FIXED_64;
      case "float", "fixed32", "sfixed32" -> ProtoReader.FIXED_32;
      case "string", "bytes" -> ProtoReader.SIZED;
      default -> file.fields(type) == null ? ProtoReader.VARINT : ProtoReader.SIZED;
    };
  }

  private Object number(String type, long bits) {
    return switch (type) {
      case "double" -> Double.longBitsToDouble(bits);
      case "float" -> ProtoReader.decimal(Float.intBitsToFloat((int) bits));
      case "bool" -> bits != 0;
      case "int32", "sfixed32" -> (int) bits;
      case "int64", "sfixed64" -> bits;
      case "uint32", "fixed32" -> bits & 0xFFFF_FFFFL;
      case "uint64", "fixed64" -> ProtoReader.unsigned(bits);
      case "sint32", "sint64" -> (bits >>> 1) ^ -(bits & 1);
      default -> requireNonNull(file.constants(type)).getOrDefault((int) bits, Long.toString(bits));
    };
  }
}
