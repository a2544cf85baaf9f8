package io.relais.cli.ctl;

import io.relais.api.Json;
import io.relais.formats.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Reads JSON files that users have written.
final class JsonFile {
  private JsonFile() {}

  /// @throws IOException if the file does not contain a list. The message is meant for the user
  static JsonNode list(Path file) throws IOException {
    JsonNode list = read(file);
    if (!list.isArray()) {
      throw new IOException(
          file + " does not contain a list. Write [{...}, {...}], as --json prints it");
    }
    return list;
  }

  static ObjectNode object(Path file) throws IOException {
    if (read(file) instanceof ObjectNode object) {
      return object;
    }
    throw new IOException(file + " does not contain an object. Write {...}, as --json prints it");
  }

  private static JsonNode read(Path file) throws IOException {
    try {
      return Json.MAPPER.readTree(SavedText.read(file));
    } catch (JacksonException e) {
      if (e.getLocation() == null) {
        throw new IOException(
            file
                + " is nested too deeply, or has a value that is too long; write it as --json prints it",
            e);
      }
      throw new IOException(
          "%s:%d:%d is not valid JSON: %s"
              .formatted(
                  file,
                  e.getLocation().getLineNr(),
                  e.getLocation().getColumnNr(),
                  file.toString().matches(".*\\.ya?ml")
                      ? "this command does not read YAML; write the file as --json prints it"
                      : e.getOriginalMessage().replaceFirst("(?s)(: | \\(|\n).*", "")),
          e);
    }
  }
}
