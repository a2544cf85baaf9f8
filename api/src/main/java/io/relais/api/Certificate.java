package io.relais.api;

import java.time.Instant;
import java.util.List;

/// The certificate that a listener shows to new clients.
///
/// @param names the host names and addresses for which it is valid
/// @param expiresAt the earliest end in its chain
public record Certificate(String subject, String issuer, List<String> names, Instant expiresAt) {}
