package io.relais.features.signon;

import org.jspecify.annotations.Nullable;

/// Sends requests to an OpenID Connect provider.
interface Transport {
  /// @param form the body of a POST request, or null for a GET request
  record Request(String url, @Nullable String authorization, @Nullable String form) {
    static Request get(String url) {
      return new Request(url, null, null);
    }
  }

  /// @param location the redirect target, or empty if the response is not a redirect
  record Response(int status, String body, String location) {}

  /// @throws io.relais.runtime.problem.ApiException if there is no response
  Response send(Request request) throws InterruptedException;
}
