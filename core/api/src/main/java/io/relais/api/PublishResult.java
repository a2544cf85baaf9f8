package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What came of publishing.
///
/// @param matched sessions, those that are away too, and one for each shared group
/// @param acknowledged `received`, `persisted` or `replicated`
/// @param missing nodes of the cluster that did not answer; null: none
public record PublishResult(
    int matched,
    String acknowledged,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<String> missing) {
  /// As in release 5b12257.
  public PublishResult(int matched, String acknowledged) {
    this(matched, acknowledged, null);
  }
}
