package io.relais.rest;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.rest.http.Exchange;
import io.relais.runtime.problem.ApiException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;

/// An API request whose caller has the role and scope that the endpoint requires.
///
/// Owner: the virtual thread of the request.
public final class Call {
  static final int LIMIT = 100;
  public static final int LIMIT_MAX = 1_000;
  private static final int WARNING_CHARS_MAX = 1_000;

  /// The separator between the values of a query parameter that appears several times.
  static final String SEPARATOR = "\0";

  /// The origin of a request, for the audit log.
  ///
  /// @param address the address of the client
  record Origin(String method, String path, String address) {}

  private final @Nullable Exchange exchange;
  private final Origin origin;
  private final Map<String, String> path;
  private final Map<String, String> query;
  private final @Nullable Caller caller;
  private final byte[] body;
  private final BooleanSupplier stillAuthorized;
  private List<String> edited = List.of();

  /// @param stillAuthorized checks whether the caller would still be allowed to make this request
  Call(
      Exchange exchange,
      Map<String, String> path,
      Map<String, String> query,
      @Nullable Caller caller,
      byte[] body,
      BooleanSupplier stillAuthorized) {
    this(
        exchange,
        new Origin(
            exchange.getRequestMethod(),
            exchange.getRequestURI().getRawPath(),
            exchange.getRemoteAddress().getAddress().getHostAddress()),
        path,
        query,
        caller,
        body,
        stillAuthorized);
  }

  /// Creates a call for a request that another node has forwarded.
  Call(
      Origin origin,
      Map<String, String> path,
      Map<String, String> query,
      Caller caller,
      byte[] body) {
    this(null, origin, path, query, caller, body, () -> true);
  }

  private Call(
      @Nullable Exchange exchange,
      Origin origin,
      Map<String, String> path,
      Map<String, String> query,
      @Nullable Caller caller,
      byte[] body,
      BooleanSupplier stillAuthorized) {
    this.exchange = exchange;
    this.origin = origin;
    this.path = path;
    this.query = query;
    this.caller = caller;
    this.body = body;
    this.stillAuthorized = stillAuthorized;
  }

  /// Whether the caller's token or API key is still valid for this request. Long-running responses,
  /// such as event streams, check this about every second.
  public boolean isStillAuthorized() {
    return stillAuthorized.getAsBoolean();
  }

  public byte[] bytes() {
    return body;
  }

  public Exchange exchange() {
    if (exchange == null) {
      throw new IllegalStateException("A call that was passed on has no connection");
    }
    return exchange;
  }

  Origin origin() {
    return origin;
  }

  Map<String, String> paths() {
    return path;
  }

  Map<String, String> queries() {
    return query;
  }

  public byte[] body() {
    return body;
  }

  public Caller caller() {
    if (caller == null) {
      throw new IllegalStateException("An operation that is open to all asks for its caller");
    }
    return caller;
  }

  /// Returns the value of a path parameter.
  public String path(String name) {
    String value = path.get(name);
    if (value == null) {
      throw new IllegalStateException("The path has no {" + name + "}");
    }
    return value;
  }

  public @Nullable String query(String name) {
    return query.get(name);
  }

  /// The values of a parameter that may appear several times.
  public List<String> repeated(String name) {
    String all = query.get(name);
    return all == null ? List.of() : List.of(all.split(SEPARATOR, -1));
  }

  void rejectUnknownParameters(Set<String> names) {
    for (String name : query.keySet()) {
      if (!names.contains(name)) {
        throw ApiException.invalid(
            name,
            "is not a parameter of this endpoint"
                + (names.isEmpty() ? "" : "; use " + String.join(", ", names)));
      }
    }
  }

  public int number(String name, int defaultValue, int min, int max) {
    String text = query.get(name);
    if (text == null) {
      return defaultValue;
    }
    try {
      int value = Integer.parseInt(text);
      if (value >= min && value <= max) {
        return value;
      }
    } catch (NumberFormatException e) {
      // reported by the throw below
    }
    throw ApiException.invalid(
        name, "is '%s', but must be a number from %d to %d".formatted(text, min, max));
  }

  /// Returns the enum constant that a parameter names in lower case with hyphens, or null if the
  /// parameter is missing.
  public <E extends Enum<E>> @Nullable E choice(String name, Class<E> type) {
    String text = query.get(name);
    if (text == null) {
      return null;
    }
    List<E> all = List.of(type.getEnumConstants());
    List<String> words =
        all.stream()
            .map(constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();
    if (!words.contains(text)) {
      throw ApiException.invalid(
          name, "is '%s', but must be one of %s".formatted(text, String.join(", ", words)));
    }
    return all.get(words.indexOf(text));
  }

  public boolean flag(String name) {
    String text = query.get(name);
    if (text == null || text.equals("false")) {
      return false;
    }
    if (text.equals("true")) {
      return true;
    }
    throw ApiException.invalid(name, "is '" + text + "', but must be true or false");
  }

  public int limit() {
    return number("limit", LIMIT, 1, LIMIT_MAX);
  }

  /// Returns the list position that the `cursor` parameter encodes, or null for the first page.
  public @Nullable String cursor() {
    String text = query.get("cursor");
    if (text == null) {
      return null;
    }
    try {
      return new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid(
          "cursor", "is not a cursor from this API; leave it out to start at the beginning");
    }
  }

  /// Like [#cursor()], but for lists that are sorted by number.
  ///
  /// @param defaultValue the position at which the first page starts
  public long cursor(long defaultValue) {
    String text = cursor();
    try {
      return text == null ? defaultValue : Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw ApiException.invalid("cursor", "is not a cursor from this endpoint");
    }
  }

  /// Returns a predicate that matches strings that contain the value of a parameter, ignoring case.
  /// If the parameter is missing, the predicate matches everything.
  public Predicate<String> substringFilter(String parameter) {
    String text = query(parameter);
    if (text == null || text.isEmpty()) {
      return name -> true;
    }
    String searchText = text.toLowerCase(Locale.ROOT);
    return name -> name.toLowerCase(Locale.ROOT).contains(searchText);
  }

  public static @Nullable String cursor(@Nullable String of) {
    return of == null
        ? null
        : Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(of.getBytes(StandardCharsets.UTF_8));
  }

  public <T> T body(Class<T> type) {
    if (body.length == 0) {
      throw ApiException.badRequest("This request needs a JSON body");
    }
    try {
      T value = Json.MAPPER.readValue(body, type);
      if (value == null) {
        throw ApiException.badRequest("The body is null");
      }
      return value;
    } catch (DatabindException e) {
      throw BodyErrors.of(e);
    } catch (JacksonException e) {
      throw ApiException.badRequest(
          "The body is not valid JSON: " + BodyErrors.firstLine(e.getOriginalMessage()));
    }
  }

  /// The address of the client.
  public String address() {
    return origin.address;
  }

  /// Adds a warning to the response, which `relais ctl` and the dashboard show.
  ///
  /// @param text the warning, or null for none
  public void warn(@Nullable String text) {
    if (text != null) {
      String printable = text.replaceAll("[^ -~]", "?");
      exchange()
          .getResponseHeaders()
          .set(
              ApiClient.WARNING_HEADER,
              printable.substring(0, Math.min(printable.length(), WARNING_CHARS_MAX)));
    }
  }

  /// Records the names of the objects, such as users, that this request has changed. The response
  /// then tells the caller which of them are managed from files by `relais ctl apply`. See
  /// [Operations.Draft#editsEntries].
  public void noteEdited(List<String> entries) {
    edited = List.copyOf(entries);
  }

  List<String> edited() {
    return edited;
  }
}
