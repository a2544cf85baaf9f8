package io.relais.rest;

import io.relais.api.Role;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/// An endpoint outside `/api/v1` that implements the JSON protocol of another product, such as
/// InfluxDB. It shares the credentials and memory limits of the REST API, but is not in the OpenAPI
/// document.
///
/// The endpoint may make changes only in POST requests. It accepts Basic credentials, which a
/// browser also sends if another website triggers the request. Only for POST do browsers always
/// reveal that a request is cross-site, so that Relais can reject it.
public interface ForeignEndpoint {
  /// A permission that consists of a minimum role and an API key scope. A caller needs the role,
  /// and also the scope if it is an API key with scopes.
  record Permission(Role role, String scope) {
    public boolean isHeldBy(Caller caller) {
      return caller.role().includes(role) && caller.hasScope(scope);
    }

    /// @throws ApiException if the caller lacks this permission
    public void require(Caller caller) {
      caller.needs(role, scope);
    }
  }

  /// A request to the endpoint.
  ///
  /// @param parameters the parameters from the URL and from a form in the body, without credentials
  /// @param data the decompressed body, held in memory. It is empty unless [#takesData] is true
  /// @param dataBytes the length of `data`
  record Request(
      Call call,
      boolean isPost,
      Map<String, String> parameters,
      InputStream data,
      long dataBytes) {}

  /// Returns the permissions that grant access. The caller needs at least one of them.
  ///
  /// @return an empty list if the endpoint needs no credentials. Its requests then have no caller,
  ///   and only the parameters in the URL
  List<Permission> permissions();

  /// Whether the endpoint receives raw data in the request body, instead of form parameters. Such
  /// an endpoint accepts only POST.
  default boolean takesData() {
    return false;
  }

  /// Headers for every response, including errors.
  Map<String, String> headers();

  /// Handles a request. Runs on a virtual thread, so it may block.
  ///
  /// @param response receives the response body, which is sent when this method returns. If it
  ///   stays empty, the status is 204
  /// @throws ApiException to send an error instead
  void handle(Request request, OutputStream response) throws IOException, InterruptedException;

  /// The body of an error response, which is sent as JSON.
  Object error(String message);
}
