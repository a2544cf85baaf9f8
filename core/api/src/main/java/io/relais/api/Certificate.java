package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The certificate that a listener shows to new clients.
///
/// @param names the host names and addresses for which it is valid
/// @param expiresAt the earliest end in its chain
/// @param validFrom the latest beginning in its chain, if that is still to come
public record Certificate(
    String subject,
    String issuer,
    List<String> names,
    Instant expiresAt,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Instant validFrom) {
  public Certificate(String subject, String issuer, List<String> names, Instant expiresAt) {
    this(subject, issuer, names, expiresAt, null);
  }
}
