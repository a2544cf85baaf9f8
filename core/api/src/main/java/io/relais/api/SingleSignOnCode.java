package io.relais.api;

import org.jspecify.annotations.Nullable;

/// What a browser has when it returns from the provider.
///
/// @param verifier that of its [SingleSignOnStart]
public record SingleSignOnCode(@Nullable String code, @Nullable String verifier) {
  @Override
  public String toString() {
    return "SingleSignOnCode[]";
  }
}
