package io.relais.rest;

import io.relais.rest.http.Refusals.Reason;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.Map;

/// Rejects a request that exceeds a limit. These requests are counted in `Refusals`.
public final class LimitException extends ApiException {
  private static final long serialVersionUID = 1;
  private static final String BLANK = "about:blank";

  private final Reason reason;

  private LimitException(
      int status,
      String type,
      String title,
      String detail,
      Map<String, String> headers,
      Reason reason) {
    super(status, type, title, detail, List.of(), headers);
    this.reason = reason;
  }

  static LimitException tooLarge(long maxBytes) {
    String detail = "The body of this request can have up to " + maxBytes + " bytes";
    return new LimitException(413, BLANK, "Content too large", detail, Map.of(), Reason.BODY);
  }

  public static LimitException tooManyAttempts(long seconds) {
    return new LimitException(
        429,
        TYPES + "too-many-attempts",
        "Too many attempts",
        "Too many failed sign-in attempts from this address; try again in " + seconds + " s",
        Map.of("Retry-After", Long.toString(seconds)),
        Reason.SIGN_IN);
  }

  static LimitException tooManyLargeBodies() {
    String detail = "There are too many large requests at once; try again";
    return new LimitException(503, BLANK, "Unavailable", detail, Map.of(), Reason.MEMORY);
  }

  static LimitException tooManyLargeResponses() {
    return new LimitException(
        503,
        BLANK,
        "Unavailable",
        "There are too many large responses at once; try again, or request fewer items with `limit`",
        Map.of("Retry-After", "5"),
        Reason.MEMORY);
  }

  /// @param callerName the name of the account or API key
  static LimitException tooManyStreams(String callerName, int maxStreams, String what) {
    String detail = "%d %s for %s".formatted(maxStreams, what, callerName);
    return new LimitException(503, BLANK, "Unavailable", detail, Map.of(), Reason.STREAMS);
  }

  Reason reason() {
    return reason;
  }
}
