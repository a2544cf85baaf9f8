package io.relais.features.signon;

import org.jspecify.annotations.Nullable;

/// Sends requests to a provider of OpenID Connect.
interface Transport {
  /// @param form the body of a POST; null: it is a GET
  record Request(String url, @Nullable String authorization, @Nullable String form) {
    static Request get(String url) {
      return new Request(url, null, null);
    }
  }

  /// @param location empty unless it redirects
  record Response(int status, String body, String location) {}

  /// @throws io.relais.runtime.problem.ApiException if there is no answer
  Response send(Request request) throws InterruptedException;
}
