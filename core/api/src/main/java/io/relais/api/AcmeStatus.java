package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The status of the certificate that a node obtains from an ACME certificate authority, such as
/// Let's Encrypt. Returned by `GET /api/v1/acme` and `POST /api/v1/acme/renew`.
///
/// @param domains The domain names that the certificate is ordered for. Empty if the node's
///   configuration has no `acme` section.
/// @param expiresAt When the current certificate expires. Null if there is no certificate yet.
/// @param renewAt When Relais will order the next certificate. Null if a certificate is being
///   ordered now, or if ACME is not configured.
/// @param problem Why Relais cannot obtain or use a new certificate. Null if there is no problem.
public record AcmeStatus(
    List<String> domains,
    @Nullable Instant expiresAt,
    @Nullable Instant renewAt,
    @Nullable String problem) {}
