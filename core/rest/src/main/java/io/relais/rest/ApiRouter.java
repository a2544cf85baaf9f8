package io.relais.rest;

import io.relais.api.Json;
import io.relais.api.Node;
import io.relais.api.Role;
import io.relais.broker.access.ByteBudget;
import io.relais.rest.http.Exchange;
import io.relais.rest.http.Refusals;
import io.relais.rest.http.WebServer;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles all requests below `/api/v1`, and all requests for a [ForeignEndpoint], which emulates
/// the API of another product such as InfluxDB. The router checks the caller, finds the operation,
/// reads the body and sends the response. It also turns errors into responses.
///
/// Owner: each request runs on its own virtual thread. Limits: [#BODY_BYTES_MAX] for request
/// bodies, and [#OPEN_BODY_BYTES_MAX] for endpoints that need no token. Bodies larger than
/// [#SMALL_BYTES_MAX] share a memory budget of [#LARGE_BYTES_MAX]. For the limits on responses, see
/// [JsonResponses].
public final class ApiRouter implements WebServer.Handler {
  static final int BODY_BYTES_MAX = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(ApiRouter.class);

  /// The maximum body size for endpoints that need no authentication.
  private static final int OPEN_BODY_BYTES_MAX = 8 << 10;

  /// Request bodies larger than this share a memory budget of [#LARGE_BYTES_MAX].
  private static final int SMALL_BYTES_MAX = 64 << 10;

  static final int LARGE_BYTES_MAX = 32 << 20;
  private static final int RESPONSE_MEMORY_DIVISOR = 8;
  private static final int QUERY_CHARS_MAX = 8_192;
  private static final String SCHEME = "Bearer ";
  private static final String TOKEN_PROTOCOL = "bearer.";

  private final List<Operation> operations;
  private final CallForwarder nodes;
  private final Map<String, ForeignEndpoint> foreignEndpoints;
  private final Set<String> urlScopes;
  private final Authenticator authenticator;
  private final Refusals refusals;
  private final ByteBudget largeBodies = new ByteBudget(LARGE_BYTES_MAX);
  private final JsonResponses responses;

  /// @param callers looks up the caller for a token, and returns null if the token is unknown or
  ///   has expired
  public ApiRouter(
      Operations operations,
      CallForwarder nodes,
      Function<String, @Nullable Caller> callers,
      Refusals refusals,
      long memoryBytes) {
    this.responses = new JsonResponses(memoryBytes / RESPONSE_MEMORY_DIVISOR);
    this.nodes = nodes;
    this.operations = List.copyOf(operations.all());
    this.foreignEndpoints = operations.foreign();
    // An administrator's scope is too powerful for a key that appears in URLs.
    this.urlScopes =
        operations.foreignPermissions().stream()
            .filter(permission -> permission.role() != Role.ADMINISTRATOR)
            .map(ForeignEndpoint.Permission::scope)
            .collect(Collectors.toCollection(TreeSet::new));
    this.authenticator = new Authenticator(callers);
    this.refusals = refusals;
  }

  public boolean serves(String path) {
    return path.startsWith("/api/v1/") || foreignEndpoints.containsKey(path);
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    setSecurityHeaders(exchange);
    ForeignEndpoint foreign = foreignEndpoints.get(exchange.getRequestURI().getPath());
    try {
      if (foreign == null) {
        respond(exchange);
      } else {
        respondForeign(exchange, foreign);
      }
    } catch (ApiException e) {
      if (e instanceof LimitException limit) {
        refusals.count(limit.reason());
      }
      fail(exchange, e, foreign);
    } catch (RejectedExecutionException | InterruptedException e) {
      LOG.debug("The node stopped before it responded to a request: {}", e.toString());
    } catch (Exception e) {
      if (e instanceof IOException failure && exchange.hasClientFailed()) {
        throw failure;
      }
      // The query string is not logged, because it can contain an API key.
      LOG.error(
          "{} {} failed", exchange.getRequestMethod(), exchange.getRequestURI().getRawPath(), e);
      fail(exchange, ApiException.internal(), foreign);
    }
  }

  private void respond(Exchange exchange) throws Exception {
    List<String> raw = List.of(exchange.getRequestURI().getRawPath().substring(1).split("/", -1));
    List<String> segments = decoded(raw);
    String method = exchange.getRequestMethod();
    Operation operation = null;
    Map<String, String> path = Map.of();
    var allowedMethods = new TreeSet<String>();
    for (Operation candidate : operations) {
      Map<String, String> values = candidate.path().match(raw, segments);
      if (values != null && candidate.method().equals(method)) {
        operation = candidate;
        path = values;
      } else if (values != null) {
        allowedMethods.add(candidate.method());
      }
    }
    boolean open = operation != null && operation.role() == null;
    Caller caller =
        open
            ? null
            : authenticator.authenticate(exchange, operation != null && operation.acceptsBasic());
    if (operation == null) {
      throw allowedMethods.isEmpty()
          ? ApiException.notFound("There is no " + exchange.getRequestURI().getRawPath())
          : ApiException.methodNotAllowed(String.join(", ", allowedMethods));
    }
    Operation called = operation;
    authorize(called, caller);
    if (open && !method.equals("GET") && Locality.isCrossSite(exchange)) {
      throw ApiException.unauthorized(
          "Other websites cannot sign in here; if you use a proxy, let it pass on the Host header");
    }
    if (called.body() instanceof Operation.Body.File) {
      respond(exchange, called, path, caller, new byte[0]);
      return;
    }
    int maxBytes = open ? OPEN_BODY_BYTES_MAX : BODY_BYTES_MAX;
    long large = reserveBody(exchange, maxBytes);
    try {
      respond(exchange, called, path, caller, body(exchange, maxBytes));
    } finally {
      largeBodies.giveBack(large);
    }
  }

  private void respond(
      Exchange exchange,
      Operation operation,
      Map<String, String> path,
      @Nullable Caller caller,
      byte[] body)
      throws Exception {
    if (caller != null) {
      exchange.protectFromEviction();
    }
    Call call =
        new Call(
            exchange,
            path,
            query(exchange, operation),
            caller,
            body,
            () -> isStillAuthorized(operation, exchange));
    call.rejectUnknownParameters(operation.queryNames());
    if (operation.body() == null && body.length > 0) {
      throw ApiException.badRequest("This request must not have a body");
    }
    if (operation.result() instanceof Operation.Result.Other) {
      nodes.handle(operation, call);
      return;
    }
    responses.send(
        exchange,
        operation.status(),
        caller == null ? "" : caller.name(),
        // Only a few pages of paginated lists may be built at the same time. The list of cluster
        // nodes is exempt, because it is short, and its handler could hold up other lists while it
        // waits for an unresponsive node.
        operation.result() instanceof Operation.Result.Many(Class<?> type) && type != Node.class,
        () -> nodes.handle(operation, call));
  }

  private void respondForeign(Exchange exchange, ForeignEndpoint endpoint)
      throws IOException, InterruptedException {
    endpoint.headers().forEach(exchange.getResponseHeaders()::set);
    List<String> methods = endpoint.takesData() ? List.of("POST") : List.of("GET", "HEAD", "POST");
    if (!methods.contains(exchange.getRequestMethod())) {
      throw ApiException.methodNotAllowed(String.join(", ", methods));
    }
    List<ForeignEndpoint.Permission> permissions = endpoint.permissions();
    if (permissions.isEmpty()) {
      Map<String, String> parameters = FormParameters.of(exchange, new byte[0]);
      sendForeign(exchange, endpoint, null, parameters, InputStream.nullInputStream(), 0);
      return;
    }
    Caller caller = authenticator.authenticateForeign(exchange, urlScopes);
    if (caller.mustChange()) {
      throw ApiException.passwordChangeRequired();
    }
    if (permissions.stream().noneMatch(permission -> permission.isHeldBy(caller))) {
      permissions.getFirst().require(caller);
    }
    if (endpoint.takesData()) {
      try (var body = new DataBody(largeBodies)) {
        sendForeign(
            exchange,
            endpoint,
            caller,
            FormParameters.of(exchange, new byte[0]),
            body.read(
                exchange.getRequestBody(),
                exchange.getRequestHeaders().getFirst("Content-Encoding")),
            body.length());
      }
      return;
    }
    long large = reserveBody(exchange, BODY_BYTES_MAX);
    try {
      Map<String, String> parameters = FormParameters.of(exchange, body(exchange, BODY_BYTES_MAX));
      sendForeign(exchange, endpoint, caller, parameters, InputStream.nullInputStream(), 0);
    } finally {
      largeBodies.giveBack(large);
    }
  }

  private void sendForeign(
      Exchange exchange,
      ForeignEndpoint endpoint,
      @Nullable Caller caller,
      Map<String, String> parameters,
      InputStream data,
      long dataBytes)
      throws IOException, InterruptedException {
    if (caller != null) {
      exchange.protectFromEviction();
    }
    var call = new Call(exchange, Map.of(), Map.of(), caller, new byte[0], () -> true);
    responses.send(
        exchange,
        caller == null ? "" : caller.name(),
        endpoint,
        new ForeignEndpoint.Request(
            call, exchange.getRequestMethod().equals("POST"), parameters, data, dataBytes));
  }

  /// Returns the decoded segments of the path.
  private static List<String> decoded(List<String> raw) {
    List<String> segments = new ArrayList<>();
    for (String part : raw) {
      // Browsers remove the segments "." and ".." from a path, however they are encoded, so clients
      // send them as "=." and "=..".
      segments.add(
          part.equals("=.") || part.equals("=..")
              ? part.substring(1)
              : decode(part.replace("+", "%2B")));
    }
    return segments;
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("The URL is not encoded correctly: " + e.getMessage());
    }
  }

  private static Map<String, String> query(Exchange exchange, Operation operation) {
    String raw = exchange.getRequestURI().getRawQuery();
    Map<String, String> query = new LinkedHashMap<>();
    if (raw == null || raw.isEmpty()) {
      return query;
    }
    if (raw.length() > QUERY_CHARS_MAX) {
      throw ApiException.badRequest("The query has more than " + QUERY_CHARS_MAX + " characters");
    }
    for (String part : raw.split("&", -1)) {
      int equals = part.indexOf('=');
      String name = decode(equals < 0 ? part : part.substring(0, equals));
      String value = equals < 0 ? "" : decode(part.substring(equals + 1));
      if (operation.repeats(name)) {
        query.merge(name, value, (first, next) -> first + Call.SEPARATOR + next);
      } else if (query.put(name, value) != null) {
        throw ApiException.invalid(name, "appears twice in the query");
      }
    }
    return query;
  }

  private static void authorize(Operation operation, @Nullable Caller caller) {
    Role needed = operation.role();
    if (caller == null || needed == null) {
      return;
    }
    if (caller.mustChange() && !isSessionEndpoint(operation.path().text())) {
      throw ApiException.passwordChangeRequired();
    }
    caller.needs(needed, operation.scope());
  }

  /// Whether the path is `/api/v1/session` or below it. These endpoints concern the caller's own
  /// sign-in session, unlike those below `/api/v1/sessions`.
  private static boolean isSessionEndpoint(String path) {
    return path.equals("/api/v1/session") || path.startsWith("/api/v1/session/");
  }

  /// Whether the caller would still be allowed to make this request. Long-running responses, such
  /// as event streams, check this periodically.
  private boolean isStillAuthorized(Operation operation, Exchange exchange) {
    if (operation.role() == null) {
      return true;
    }
    try {
      authorize(operation, authenticator.authenticate(exchange, operation.acceptsBasic()));
      return true;
    } catch (ApiException e) {
      // discard the exception, because its message is written for a new request, not for a response
      // in progress
      return false;
    }
  }

  public static String label(Role role) {
    return Json.MAPPER.convertValue(role, String.class);
  }

  // ---- bodies

  /// Reserves memory for the request body if it is large.
  ///
  /// @return the number of bytes to give back to [#largeBodies] after the request
  private long reserveBody(Exchange exchange, int maxBytes) {
    long bytes = expectedBodyBytes(exchange, maxBytes);
    if (bytes <= SMALL_BYTES_MAX) {
      return 0;
    }
    if (!largeBodies.take(bytes)) {
      throw LimitException.tooManyLargeBodies();
    }
    return bytes;
  }

  /// Returns the expected size of the body.
  ///
  /// @throws LimitException if the body is too large
  private static long expectedBodyBytes(Exchange exchange, int maxBytes) {
    String length = exchange.getRequestHeaders().getFirst("Content-Length");
    if (length == null) {
      return exchange.getRequestHeaders().containsKey("Transfer-Encoding") ? maxBytes : 0;
    }
    long announced = Long.parseLong(length); // the server has already validated the header
    if (announced > maxBytes) {
      throw LimitException.tooLarge(maxBytes);
    }
    return announced;
  }

  private static byte[] body(Exchange exchange, int maxBytes) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(maxBytes + 1);
    if (body.length > maxBytes) {
      throw LimitException.tooLarge(maxBytes);
    }
    return body;
  }

  // ---- responses

  /// Sets the security headers that every response has. They forbid caching and content type
  /// sniffing.
  public static void setSecurityHeaders(Exchange exchange) {
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
  }

  public static void fail(Exchange exchange, ApiException failure) throws IOException {
    fail(exchange, failure, null);
  }

  private static void fail(
      Exchange exchange, ApiException failure, @Nullable ForeignEndpoint foreign) {
    if (exchange.getResponseCode() >= 0) {
      return; // the response has already started, so the error can no longer be sent
    }
    failure.headers().forEach(exchange.getResponseHeaders()::add);
    try {
      if (foreign == null) {
        send(exchange, failure.status(), failure.problem(), "application/problem+json");
      } else {
        send(
            exchange,
            failure.status(),
            foreign.error(String.valueOf(failure.getMessage())),
            "application/json");
      }
    } catch (IOException e) {
      LOG.debug("An API client disconnected: {}", e.toString());
    }
  }

  /// Sends a response directly, without charging it to the memory budget of [JsonResponses]. Use
  /// this only for small responses.
  public static void send(Exchange exchange, int status, Object content, String type)
      throws IOException {
    byte[] bytes = content instanceof byte[] ready ? ready : Json.MAPPER.writeValueAsBytes(content);
    exchange.getResponseHeaders().set("Content-Type", type);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
      return;
    }
    exchange.sendResponseHeaders(status, bytes.length);
    try (OutputStream out = exchange.getResponseBody()) {
      out.write(bytes);
    }
  }

  /// Returns the token from the `Authorization: Bearer` header, or null if the request has no
  /// token. A browser cannot set that header for a WebSocket, so the token is also accepted as the
  /// subprotocol `bearer.TOKEN`.
  public static @Nullable String bearerToken(Exchange exchange) {
    String header = exchange.getRequestHeaders().getFirst("Authorization");
    if (header != null && header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return header.substring(SCHEME.length()).trim();
    }
    return exchange.getRequestHeaders().getOrDefault("Sec-WebSocket-Protocol", List.of()).stream()
        .flatMap(line -> Stream.of(line.split(",", -1)))
        .map(String::strip)
        .filter(protocol -> protocol.startsWith(TOKEN_PROTOCOL))
        .map(protocol -> protocol.substring(TOKEN_PROTOCOL.length()))
        .findFirst()
        .orElse(null);
  }
}
