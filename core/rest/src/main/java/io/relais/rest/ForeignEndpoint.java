package io.relais.rest;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An endpoint outside `/api/v1` that speaks the JSON protocol of another product. It shares the
/// credentials and memory limits of the API, but is not in the OpenAPI document. It must not change
/// anything, because it accepts Basic authentication.
public interface ForeignEndpoint {
  /// The scope that an API key with scopes needs, besides the `viewer` role.
  ///
  /// @return null if the endpoint needs no credentials. It then gets no parameters either
  @Nullable String scope();

  /// Headers for every response, including errors.
  Map<String, String> headers();

  /// Runs on a virtual thread, so it may block.
  ///
  /// @param parameters those of the URL, and those of a form in the body
  /// @param response is sent when this method returns. If it stays empty, the status is 204
  /// @throws ApiException to send an error instead
  void handle(Map<String, String> parameters, OutputStream response) throws IOException;

  /// The body of an error response, which is sent as JSON.
  Object error(String message);
}
