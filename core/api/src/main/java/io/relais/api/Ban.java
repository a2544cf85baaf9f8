package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A ban, which disconnects the matching clients and refuses their new connections. Listed by `GET
/// /api/v1/bans`, and accepted and returned by `POST /api/v1/bans`.
///
/// @param id The ban ID. Set by the server, so it must be null or omitted in requests.
/// @param kind What `value` is compared with. Required in requests, and never null in responses.
/// @param value The banned client ID, user name, IP address, address range or pattern, with up to
///   1,024 bytes. Required in requests, and never null in responses.
/// @param reason A note for operators, with up to 1,024 characters. It is not sent to clients. If
///   null or omitted, the ban has no note.
/// @param createdAt When the ban was created. Set by the server, so it must be null or omitted in
///   requests.
/// @param until When the ban ends, which must be in the future. If null or omitted, the ban is
///   permanent.
/// @param by Who created the ban: an account name, `key NAME` for an API key, or `flapping` if
///   Relais banned a client for connecting too often. Set by the server, so it must be null or
///   omitted in requests.
public record Ban(
    @Nullable String id,
    @Nullable BanKind kind,
    @Nullable String value,
    @Nullable String reason,
    @Nullable Instant createdAt,
    @Nullable Instant until,
    @Nullable String by) {}
