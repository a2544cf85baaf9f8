package io.relais.cli.mosquitto;

import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/// Writes maps, lists and values as block-style YAML. All strings are quoted, because Jackson's
/// `MINIMIZE_QUOTES` changes some strings that have several lines.
final class Yaml {
  /// Characters that YAML does not allow, or that may end a line.
  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\x00-\\x08\\x0A-\\x1F\\x7F-\\x9F\\u2028\\u2029\\uFEFF\\uFFFE\\uFFFF]");

  private static final YAMLMapper MAPPER =
      YAMLMapper.builder()
          .enable(YAMLWriteFeature.INDENT_ARRAYS_WITH_INDICATOR)
          .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER, YAMLWriteFeature.SPLIT_LINES)
          .addModule(new SimpleModule().addSerializer(Path.class, ToStringSerializer.instance))
          .build();

  private Yaml() {}

  /// Formats `text` as a single comment line, escaping any line breaks.
  static String comment(String text) {
    return UNPRINTABLE
            .matcher("# " + text)
            .replaceAll(found -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)))
        + "\n";
  }

  static String of(Map<String, ?> section) {
    return MAPPER.writeValueAsString(section);
  }
}
