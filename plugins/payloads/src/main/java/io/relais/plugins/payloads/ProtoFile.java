package io.relais.plugins.payloads;

import static java.util.Objects.requireNonNullElse;

import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field.Label;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.relais.rules.rule.Trees;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The messages and enums of a `.proto` file. Imported files are not read. Immutable.
final class ProtoFile {
  static final String TIMESTAMP = "google.protobuf.Timestamp";

  private static final Pattern SCALAR =
      Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");
  private static final Pattern MAP = Pattern.compile("map<(\\w+), *(\\S+)>");
  private static final Pattern EDITION =
      Pattern.compile("(?m)^\\h*edition\\s*=\\s*[\"']\\d{4}[\"']");

  /// Matches syntax that exists only in Protobuf editions and does not affect decoded values.
  private static final Pattern ONLY_IN_EDITIONS =
      Pattern.compile(
          "(?m)(?<=^|[;{}])\\h*(?:reserved\\h+[A-Za-z_][\\w, ]*;|import\\h+option\\h[^;]*;|(?:export|local)(?=\\h+(?:message|enum)\\h))");

  private static final String WELL_KNOWN =
      """
      syntax = "proto3"; package google.protobuf;
      message Timestamp { int64 seconds = 1; int32 nanos = 2; }
      message Duration { int64 seconds = 1; int32 nanos = 2; }
      message Any { string type_url = 1; bytes value = 2; }
      message Empty {}
      message FieldMask { repeated string paths = 1; }
      message Struct { map<string, Value> fields = 1; }
      message ListValue { repeated Value values = 1; }
      enum NullValue { NULL_VALUE = 0; }
      message Value {
        oneof kind { double number = 2; string text = 3; bool flag = 4; Struct members = 5; ListValue list = 6; }
      }
      """
          + Stream.of(
                  "Double", "Float", "Int64", "UInt64", "Int32", "UInt32", "Bool", "String",
                  "Bytes")
              .map(
                  type ->
                      "message %sValue { %s value = 1; }"
                          .formatted(type, type.toLowerCase(Locale.ROOT)))
              .collect(Collectors.joining());

  /// The cardinality of a field.
  enum Count {
    /// A single value that defaults to 0 if it is missing.
    IMPLICIT,
    OPTIONAL,
    REPEATED,
    MAP
  }

  /// @param type a scalar, or the full name of a message or enum
  record Field(String name, String type, Count count) {}

  private final Map<String, Map<Integer, Field>> messages = new LinkedHashMap<>();
  private final Map<String, Map<Integer, String>> enums = new HashMap<>();

  /// @throws IllegalArgumentException if the source is invalid. The exception's message is a
  ///   sentence without its subject, for example "is not valid .proto source"
  ProtoFile(String text) {
    declare(WELL_KNOWN);
    declare(text.replace("\uFEFF", ""));
    messages.forEach(
        (name, fields) ->
            fields.replaceAll(
                (unused, field) -> new Field(field.name, resolve(name, field.type), field.count)));
  }

  private void declare(String text) {
    try {
      // The parser does not support editions. Their syntax is like proto3, but a missing field does
      // not default to 0.
      Matcher edition = EDITION.matcher(text);
      boolean isEdition = edition.find();
      ProtoFileElement file =
          ProtoParser.Companion.parse(
              Location.get("proto"),
              isEdition
                  ? ONLY_IN_EDITIONS
                      .matcher(edition.replaceFirst("syntax = \"proto3\""))
                      .replaceAll("")
                  : text);
      file.getTypes()
          .forEach(
              type ->
                  declare(
                      requireNonNullElse(file.getPackageName(), ""),
                      type,
                      isImplicit(
                          file.getOptions(), !isEdition && file.getSyntax() == Syntax.PROTO_3)));
    } catch (RuntimeException | StackOverflowError e) {
      throw new IllegalArgumentException(
          "is not valid .proto source: "
              + requireNonNullElse(e.getMessage(), "it is nested too deeply"),
          e);
    }
  }

  private void declare(String scope, TypeElement type, boolean mayBeImplicit) {
    String name = Trees.join(scope, type.getName());
    if (type instanceof EnumElement declared) {
      Map<Integer, String> constants = new HashMap<>();
      declared
          .getConstants()
          .forEach(constant -> constants.putIfAbsent(constant.getTag(), constant.getName()));
      enums.put(name, constants);
    } else if (type instanceof MessageElement declared) {
      Map<Integer, Field> fields = new LinkedHashMap<>();
      declared
          .getFields()
          .forEach(element -> fields.put(element.getTag(), field(name, element, mayBeImplicit)));
      declared
          .getOneOfs()
          .forEach(
              choice ->
                  choice
                      .getFields()
                      .forEach(
                          element -> fields.put(element.getTag(), field(name, element, false))));
      messages.put(name, fields);
      declared.getNestedTypes().forEach(inner -> declare(name, inner, mayBeImplicit));
    }
  }

  private Field field(String message, FieldElement declared, boolean mayBeImplicit) {
    Matcher map = MAP.matcher(declared.getType());
    if (map.matches()) {
      String entry = declared.getName() + " entry";
      messages.put(
          message + "." + entry,
          new HashMap<>(
              Map.of(
                  1,
                  new Field("key", map.group(1), Count.IMPLICIT),
                  2,
                  new Field("value", map.group(2), Count.IMPLICIT))));
      return new Field(declared.getName(), entry, Count.MAP);
    }
    Label label = declared.getLabel();
    return new Field(
        declared.getName(),
        declared.getType(),
        label == Label.REPEATED
            ? Count.REPEATED
            : label == null && isImplicit(declared.getOptions(), mayBeImplicit)
                ? Count.IMPLICIT
                : Count.OPTIONAL);
  }

  private static boolean isImplicit(List<OptionElement> options, boolean otherwise) {
    return options.stream()
        .map(OptionElement::toSchema)
        .filter(option -> option.contains("field_presence"))
        .findFirst()
        .map(option -> option.contains("IMPLICIT"))
        .orElse(otherwise);
  }

  /// Resolves a type name, searching from the innermost scope outwards.
  private String resolve(String scope, String type) {
    if (SCALAR.matcher(type).matches()) {
      return type;
    }
    String name = type.startsWith(".") ? type.substring(1) : Trees.join(scope, type);
    if (messages.containsKey(name) || enums.containsKey(name)) {
      return name;
    }
    if (scope.isEmpty()) {
      throw new IllegalArgumentException(
          "uses the type "
              + type
              + ", which it does not define; copy it here from the imported file");
    }
    return resolve(scope.substring(0, Math.max(0, scope.lastIndexOf('.'))), type);
  }

  /// Returns the full name of the message type to decode.
  ///
  /// @param requestedName the message name, with or without its package, or null to use the only
  ///   message that no other message contains
  String choose(@Nullable String requestedName) {
    List<String> declaredNames =
        messages.keySet().stream()
            .filter(name -> !name.startsWith("google.protobuf.") && !name.contains(" "))
            .toList();
    Set<String> inner = new HashSet<>();
    messages.forEach(
        (name, fields) ->
            fields.values().stream()
                .map(Field::type)
                .filter(type -> !type.equals(name))
                .forEach(inner::add));
    List<String> found =
        declaredNames.stream()
            .filter(
                name ->
                    requestedName == null
                        ? !inner.contains(name)
                        : declaredNames.contains(requestedName)
                            ? name.equals(requestedName)
                            : name.endsWith("." + requestedName))
            .toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          declaredNames.isEmpty()
              ? "defines no message"
              : "has the messages "
                  + String.join(", ", declaredNames)
                  + "; name one of them in proto-message");
    }
    return found.getFirst();
  }

  /// @return null if the type is not a message
  @Nullable Map<Integer, Field> fields(String type) {
    return messages.get(type);
  }

  /// @return null if the type is not an enum
  @Nullable Map<Integer, String> constants(String type) {
    return enums.get(type);
  }
}
