package io.relais.node.loader;

import io.relais.broker.settings.HostPort;
import io.relais.node.config.Member;
import io.relais.runtime.settings.Effect;
import io.relais.runtime.settings.Spelling;
import io.relais.spi.Extension;
import io.relais.spi.SetBy;
import io.relais.spi.Units;
import java.math.BigDecimal;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes what a configuration may contain. It is derived from the configuration records.
sealed interface Schema {

  /// A section of the configuration, whose keys are the components of a record. In some sections,
  /// such as a sink, the `type` key selects an extension (an implementation from a plugin) that
  /// adds its own keys. Such a section has one variant for each extension.
  ///
  /// @param entries the section's keys, including the keys of all variants
  /// @param hasVariants whether the `type` key selects an extension. True even if no such extension
  ///   is installed
  /// @param variants the schema of this section for each value of the `type` key
  /// @param chosen the extension whose keys this section contains, if the section is a variant or
  ///   is named after the extension, like `authentication.ldap`; otherwise null
  record Section(
      Class<? extends Record> type,
      List<Entry> entries,
      boolean hasVariants,
      Map<String, Section> variants,
      @Nullable Extension chosen)
      implements Schema {
    static final String TYPE = "type";

    Optional<Entry> entry(String name) {
      return entries.stream().filter(entry -> entry.name().equals(name)).findFirst();
    }

    List<String> names() {
      return entries.stream().map(Entry::name).toList();
    }

    /// Returns the schema that this section has if its `type` key is `name`, or this section itself
    /// if that type is unknown.
    Section variant(@Nullable String name) {
      return name == null ? this : variants.getOrDefault(name, this);
    }

    /// Describes the expected value, for error messages.
    String example() {
      return entries.isEmpty() ? "a section" : "a section with settings like " + names().getFirst();
    }
  }

  /// A placeholder for settings that a missing plugin would provide.
  record Missing() implements Schema {
    static final String WHY = "needs a plugin that this node does not have; see docs/plugins.md";
  }

  record Many(Schema element) implements Schema {}

  /// A map of sections, with names that the user chooses.
  record Named(Section element) implements Schema {}

  /// A scalar value. If `sized` is true, the value is a size, which is written with a unit.
  record One(Class<?> type, boolean sized) implements Schema {

    /// Parses a value.
    ///
    /// @throws IllegalArgumentException if the value is invalid. The message is a phrase to append
    ///   to the setting's key
    Object parse(String text) {
      return switch (type.getSimpleName()) {
        case "String" -> text;
        case "boolean", "Boolean" -> parseSwitch(text);
        case "int", "Integer" ->
            sized ? inInt(Units.parseSize(text), text) : inInt(parseWhole(text), text);
        case "long", "Long" -> sized ? Units.parseSize(text) : parseWhole(text);
        case "Duration" -> text.equals("never") ? Units.NEVER : Units.parseDuration(text);
        case "double", "Double" -> parseDecimal(text);
        case "Path" -> parsePath(text);
        case "HostPort" -> HostPort.parse(text);
        case "Member" -> Member.parse(text);
        default -> parseChoice(text);
      };
    }

    /// Formats a value as it would be written in a file.
    String print(Object value) {
      return switch (value) {
        case Duration duration -> Units.duration(duration);
        case Enum<?> constant -> Spelling.kebab(constant);
        case Double number -> BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        case Number number when sized -> Units.size(number.longValue());
        default -> value.toString();
      };
    }

    /// Describes the type, for the configuration reference.
    String describe() {
      return switch (type.getSimpleName()) {
        case "String" -> "text";
        case "boolean", "Boolean" -> "`true` or `false`";
        case "int", "Integer", "long", "Long" -> sized ? "size" : "number";
        case "Duration" -> "duration";
        case "double", "Double" -> "decimal number";
        case "Path" -> "path";
        case "HostPort" -> "`HOST:PORT`";
        case "Member" -> "`NAME: HOST:PORT`";
        default ->
            choices().stream().map(choice -> "`" + choice + "`").collect(Collectors.joining(", "));
      };
    }

    private static boolean parseSwitch(String text) {
      return switch (text.toLowerCase(Locale.ROOT)) {
        case "true" -> true;
        case "false" -> false;
        default ->
            throw new IllegalArgumentException("is '%s'; write true or false".formatted(text));
      };
    }

    private static long parseWhole(String text) {
      if (!text.matches("-?\\d{1,18}")) {
        throw new IllegalArgumentException("is '%s'; write a whole number".formatted(text));
      }
      return Long.parseLong(text);
    }

    private static double parseDecimal(String text) {
      if (!text.matches("[-+]?(\\d{1,40}(\\.\\d{0,40})?|\\.\\d{1,40})([eE][-+]?\\d{1,2})?")) {
        throw new IllegalArgumentException(
            "is '%s'; write a number like 8 or -0.5".formatted(text));
      }
      return Double.parseDouble(text);
    }

    private static int inInt(long value, String text) {
      if (value != (int) value) {
        throw new IllegalArgumentException("is '%s', which is too large".formatted(text));
      }
      return (int) value;
    }

    private static Path parsePath(String text) {
      if (text.isBlank() || text.indexOf('\0') >= 0) {
        throw new IllegalArgumentException(
            "is '%s'; write the path of a file or directory".formatted(text));
      }
      try {
        return Path.of(text);
      } catch (InvalidPathException e) {
        throw new IllegalArgumentException(
            "is not a valid path; put a path with backslashes in single quotes", e);
      }
    }

    private Object parseChoice(String text) {
      for (Object constant : type.getEnumConstants()) {
        if (Spelling.kebab((Enum<?>) constant).equals(text)) {
          return constant;
        }
      }
      String hint =
          Spelling.nearest(text, choices()).map(near -> "; did you mean " + near + "?").orElse("");
      throw new IllegalArgumentException(
          "is '%s'; choose one of %s%s".formatted(text, String.join(", ", choices()), hint));
    }

    List<String> choices() {
      if (!type.isEnum()) {
        return List.of();
      }
      return Arrays.stream(type.getEnumConstants())
          .map(constant -> Spelling.kebab((Enum<?>) constant))
          .toList();
    }
  }

  /// One key of a configuration section.
  ///
  /// @param defaultValue the default, or empty if there is none
  /// @param derived a description of the default that [DerivedDefaults] computes, or empty if there
  ///   is none
  /// @param setBy who may set the key through the API
  /// @param format the first cluster format (version of the data that nodes exchange) that supports
  ///   the key, see [NewKey]
  /// @param optional whether the value is null if the key is not set
  record Entry(
      String name,
      String meaning,
      String defaultValue,
      String derived,
      String example,
      boolean secret,
      boolean mustExist,
      SetBy setBy,
      Effect effect,
      int format,
      boolean optional,
      Schema schema) {
    /// The part of an environment variable's name that stands for this key.
    String environmentName() {
      return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// Whether the key must be given.
    boolean mandatory() {
      return !optional && derived.isEmpty() && defaultValue.isEmpty() && schema instanceof One;
    }
  }
}
