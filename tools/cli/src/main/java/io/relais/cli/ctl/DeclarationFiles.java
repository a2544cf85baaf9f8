package io.relais.cli.ctl;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Json;
import io.relais.cli.text.FileArguments;
import io.relais.formats.SavedText;
import io.relais.node.loader.YamlReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/// Merges the YAML files for `relais ctl apply` into one JSON document, the declaration of the
/// desired state. Records the file and line of each value for error messages.
///
/// Owner: one command.
final class DeclarationFiles {
  private static final int FILE_BYTES_MAX = 3 << 20;

  private final ObjectNode all = Json.MAPPER.createObjectNode();
  private final Map<String, String> places = new HashMap<>();
  private final Map<String, String> environment;

  /// @param path a file, or a folder that is read recursively. Files and subfolders whose names
  ///   start with a dot are skipped
  DeclarationFiles(Path path, Map<String, String> environment) throws IOException {
    this.environment = environment;
    readAll(path);
    if (all.isEmpty()) {
      throw new IOException(
          path + " declares nothing; it needs .yaml files with sections like users");
    }
    addGroups();
  }

  ObjectNode declaration() {
    return all;
  }

  /// Prefixes a field path like `users.ann.groups[0]` with its file and line, or with those of the
  /// nearest enclosing field.
  String placeOf(String field) {
    for (int end = field.length();
        end > 0;
        end = Math.max(field.lastIndexOf('.', end - 1), field.lastIndexOf('[', end - 1))) {
      String place = places.get(field.substring(0, end));
      if (place != null) {
        return place + ": " + field;
      }
    }
    return field;
  }

  private IOException invalidField(String field, String problem) {
    return new IOException(placeOf(field) + " " + problem);
  }

  private void readAll(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      read(path);
      return;
    }
    try (Stream<Path> files = Files.list(path)) {
      for (Path child : files.sorted().toList()) {
        String name = child.getFileName().toString();
        if (!name.startsWith(".")
            && (Files.isDirectory(child)
                || !Files.exists(child)
                || name.matches("(?i).*\\.ya?ml"))) {
          readAll(child);
        }
      }
    }
  }

  private void read(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = FileArguments.read(file)) {
      bytes = in.readNBytes(FILE_BYTES_MAX + 1);
    }
    if (bytes.length > FILE_BYTES_MAX) {
      throw new IOException(file + " is larger than 3 MiB; split it");
    }
    try (var parser =
        (YAMLParser)
            YAMLFactory.builder()
                .build()
                .createParser(ObjectReadContext.empty(), SavedText.withComments(bytes))) {
      while (parser.nextToken() != null) {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
          readFields(parser, file, "", all);
        } else if (parser.currentToken() != JsonToken.VALUE_NULL) {
          throw new IOException(file + " must have sections, like users:");
        }
      }
    } catch (SavedText.UndecodableTextException e) {
      throw new IOException(file + " " + e.getMessage(), e);
    } catch (JacksonException e) {
      throw new IOException(
          YamlReader.notYaml(file.toString(), e.getOriginalMessage()).toString(), e);
    }
  }

  private void readFields(YAMLParser parser, Path file, String prefix, ObjectNode into)
      throws IOException {
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = parser.currentName();
      String first =
          places.put(prefix + name, file + ":" + parser.currentTokenLocation().getLineNr());
      JsonToken token = parser.nextToken();
      JsonNode before = into.get(name);
      boolean isExtended =
          before != null
              && before.asToken() == token
              && (before.isObject()
                  || before.isArray() && (prefix.isEmpty() || prefix.equals("groups.")));
      if (before != null && !isExtended) {
        throw invalidField(prefix + name, "is also declared in " + first);
      }
      into.set(name, value(parser, file, prefix + name, before));
    }
  }

  /// @param before the field's value from earlier files, or null
  private JsonNode value(YAMLParser parser, Path file, String field, @Nullable JsonNode before)
      throws IOException {
    if (parser.isCurrentAlias()) {
      throw invalidField(field, "is a YAML alias; write the value again");
    }
    String tag = parser.getRawTag();
    if (tag != null && tag.startsWith("!")) {
      throw invalidField(
          field, "has a YAML tag; use from-file or from-env, or put the value in quotes");
    }
    if (parser.currentToken() == JsonToken.START_OBJECT) {
      ObjectNode fields = before instanceof ObjectNode earlier ? earlier : all.objectNode();
      readFields(parser, file, field + ".", fields);
      return fields.size() == 1 ? resolved(fields, file, field) : fields;
    }
    if (parser.currentToken() == JsonToken.START_ARRAY) {
      ArrayNode items = before instanceof ArrayNode earlier ? earlier : all.arrayNode();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        String item = field + "[" + items.size() + "]";
        places.put(item, file + ":" + parser.currentTokenLocation().getLineNr());
        items.add(value(parser, file, item, null));
      }
      return items;
    }
    if (field.matches(".*(password|secret|token|key|value)")
        && parser.getString().matches("(.* )?\\$(\\{[A-Z_].*}|[A-Z]+_[A-Z_]+)")) {
      throw invalidField(
          field, "looks like a variable, but variables are not expanded; write { from-env: NAME }");
    }
    return parser.currentToken() == JsonToken.VALUE_NULL
        ? all.nullNode()
        : scalar(parser.currentToken(), parser.getString());
  }

  /// Converts a YAML scalar to JSON. A number is kept as a string if parsing would change how it is
  /// written, as with the password `1.50`.
  private JsonNode scalar(JsonToken token, String text) {
    if (token != JsonToken.VALUE_STRING
        && text.matches("true|false|-?(0|[1-9]\\d{0,18})(\\.\\d{1,20})?(E-?\\d{1,3})?")) {
      JsonNode parsed = Json.MAPPER.readTree(text);
      if (parsed.toString().equals(text)) {
        return parsed;
      }
    }
    return all.stringNode(text);
  }

  private JsonNode resolved(ObjectNode fields, Path file, String field) throws IOException {
    if (fields.has("from-env")) {
      String name = fields.get("from-env").asString("");
      String value = environment.getOrDefault(name, "");
      if (value.isEmpty()) {
        throw invalidField(field, "needs the variable " + name + ", which is empty or not set");
      }
      return all.stringNode(value);
    }
    try {
      return fields.has("from-file")
          ? all.stringNode(
              SavedText.secretIn(file.resolveSibling(fields.get("from-file").asString(""))))
          : fields;
    } catch (IOException e) {
      throw invalidField(field, "cannot be read: " + e.getMessage());
    }
  }

  /// Converts the `groups` section, which lists the users of each group, into a `groups` field on
  /// each user. The node accepts only the second form.
  private void addGroups() throws IOException {
    JsonNode groups = requireNonNullElse(all.remove("groups"), all.objectNode());
    if (!groups.isObject() || !groups.valueStream().allMatch(JsonNode::isArray)) {
      throw invalidField("groups", "must have a list of users for each name, like staff: [ann]");
    }
    for (Map.Entry<String, JsonNode> group : groups.properties()) {
      for (JsonNode member : group.getValue()) {
        if (!(all.path("users").path(member.asString("")) instanceof ObjectNode user)) {
          throw invalidField(
              "groups." + group.getKey(), "has " + member + ", who is not declared in users");
        }
        if (user.hasNonNull("groups") && !user.get("groups").isArray()) {
          throw invalidField("users." + member.asString() + ".groups", "must be a list");
        }
        user.withArrayProperty("groups").add(group.getKey());
      }
    }
  }
}
