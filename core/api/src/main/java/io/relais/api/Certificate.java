package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The TLS certificate that a [Listener] presents to new clients.
///
/// @param subject The distinguished name of the subject, such as `CN=mqtt.example.com`.
/// @param issuer The distinguished name of the issuer.
/// @param names The host names and IP addresses for which the certificate is valid.
/// @param expiresAt The earliest expiry time of any certificate in the chain.
/// @param validFrom When all certificates in the chain will have become valid. Null if that time
///   has already passed.
public record Certificate(
    String subject,
    String issuer,
    List<String> names,
    Instant expiresAt,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Instant validFrom) {}
