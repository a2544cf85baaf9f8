package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The descriptions of types and fields for the OpenAPI document. They are the Javadoc of the
/// records and enums in `io.relais.api`, which is extracted into a resource when the `api` module
/// is built. Each description is one line of Markdown.
record Descriptions(Map<String, String> byName) {
  private static final String RESOURCE = "/relais-api-descriptions.txt";

  static Descriptions load() {
    try (InputStream in =
        Objects.requireNonNull(Problem.class.getResourceAsStream(RESOURCE), RESOURCE)) {
      return new Descriptions(
          new String(in.readAllBytes(), UTF_8)
              .lines()
              .map(line -> line.split("=", 2))
              .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1])));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Nullable String of(Class<?> type) {
    return byName.get(name(type));
  }

  /// @param member the Java name of a record component or an enum constant
  @Nullable String of(Class<?> type, String member) {
    return byName.get(name(type) + "#" + member);
  }

  private static String name(Class<?> type) {
    return type.getName().replace("io.relais.api.", "").replace('$', '.');
  }
}
