package io.relais.rest;

import static tools.jackson.databind.SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS;

import io.relais.api.Json;
import io.relais.formats.Sha256;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The versions in the `If-Match` and `If-None-Match` headers of a change. `*` stands for any
/// version.
record Precondition(List<String> required, List<String> excluded) {
  private static final int VERSION_CHARS = 24;

  static Precondition of(Map<String, List<String>> headers) {
    return new Precondition(
        versions(headers.getOrDefault("If-Match", List.of())),
        versions(headers.getOrDefault("If-None-Match", List.of())));
  }

  /// A proxy that compresses a response turns `"a"` into `W/"a"` or `"a-gzip"`, so these match too.
  private static List<String> versions(List<String> lines) {
    return lines.stream()
        .flatMap(line -> Stream.of(line.split(",", -1)))
        .map(tag -> tag.strip().replaceAll("^(W/)?\"|(-[a-z]+)?\"$", ""))
        .toList();
  }

  /// @param state the stored state of a resource, or null if the resource does not exist
  static @Nullable String versionOf(@Nullable Object state) {
    return state == null
        ? null
        : Sha256.hex(Json.MAPPER.writer().with(ORDER_MAP_ENTRIES_BY_KEYS).writeValueAsBytes(state))
            .substring(0, VERSION_CHARS);
  }

  /// @param version the current version, or null if the resource does not exist
  void check(@Nullable String version) {
    if (!required.isEmpty() && !includes(required, version)) {
      throw ApiException.preconditionFailed(
          version == null
              ? "This entry was removed after you read it. Nothing was saved"
              : "This entry was changed after you read it. Nothing was saved; read it again");
    }
    if (includes(excluded, version)) {
      throw ApiException.preconditionFailed("This entry already exists. Nothing was saved");
    }
  }

  private static boolean includes(List<String> versions, @Nullable String version) {
    return version != null && (versions.contains("*") || versions.contains(version));
  }
}
