package io.relais.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads request parameters from a form in the body and from the URL, for an endpoint that emulates
/// another product's API ([ForeignEndpoint]). If a name appears twice, the first value is used.
///
/// Limits: [#PARAMETERS_MAX] parameters in the form, and the same number in the URL.
final class FormParameters {
  private static final String FORM = "application/x-www-form-urlencoded";
  private static final String PASSWORD = "p";
  private static final int PARAMETERS_MAX = 100;

  private FormParameters() {}

  static Map<String, String> of(Exchange exchange, byte[] body) {
    String type = String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type"));
    if (body.length > 0 && !type.toLowerCase(Locale.ROOT).startsWith(FORM)) {
      throw ApiException.badRequest("The body must have the content type " + FORM);
    }
    Map<String, String> parameters = new HashMap<>();
    read(new String(body, UTF_8), parameters);
    read(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""), parameters);
    parameters.remove(PASSWORD);
    return parameters;
  }

  /// Returns the password from the URL, or null if there is none.
  static @Nullable String password(Exchange exchange) {
    Map<String, String> parameters = new HashMap<>();
    read(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""), parameters);
    return parameters.get(PASSWORD);
  }

  private static void read(String encoded, Map<String, String> parameters) {
    String[] pairs = encoded.split("&", PARAMETERS_MAX + 1);
    if (pairs.length > PARAMETERS_MAX) {
      throw ApiException.badRequest("The request has more than " + PARAMETERS_MAX + " parameters");
    }
    for (String pair : pairs) {
      String[] parts = pair.split("=", 2);
      if (parts.length == 2) {
        parameters.putIfAbsent(decode(parts[0]), decode(parts[1]));
      }
    }
  }

  private static String decode(String encoded) {
    try {
      return URLDecoder.decode(encoded, UTF_8);
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("A parameter is not URL-encoded correctly: " + e.getMessage());
    }
  }
}
