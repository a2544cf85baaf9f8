package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// The sign-in options that a sign-in page can offer. Returned by `GET /api/v1/session/first`,
/// which needs no token.
///
/// @param known Whether the caller can sign in as `admin` with the initial password `public`, in
///   order to set a new password. This works only for local requests to a new node, in the first
///   hour after it starts.
/// @param expired True if the caller could have used the initial password, but more than an hour
///   has passed since the node started. Otherwise null.
/// @param singleSignOn The name of the single sign-on provider. Null if single sign-on is not
///   enabled.
public record FirstPassword(
    boolean known,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean expired,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String singleSignOn) {}
