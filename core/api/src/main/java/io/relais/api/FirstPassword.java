package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// What a page that signs people in may tell them.
///
/// @param known whether `admin` gets in with the password `public`, from where one asks, to set
///   another one
/// @param expired true if that was so, but its hour is over; otherwise null
/// @param singleSignOn the name of the provider; null: there is none
public record FirstPassword(
    boolean known,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean expired,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String singleSignOn) {
  public FirstPassword(boolean known) {
    this(known, null, null);
  }
}
