package io.relais.broker.access;

import io.netty.util.NetUtil;
import io.relais.formats.Urls;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.runtime.LimitedBody;
import io.relais.runtime.RepeatableRequest;
import io.relais.runtime.Threads;
import io.relais.runtime.WebService;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.json.JsonMapper;

/// Queries an HTTP service to decide whether a client may connect. If there is no valid response,
/// the client is refused.
///
/// Owner: any thread. Limits: [#ASKED_MAX] concurrent requests, divided fairly between addresses,
/// and responses of up to 64 KiB.
public final class HttpSource implements AuthenticationSource, AutoCloseable {
  public static final int ASKED_MAX = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(HttpSource.class);
  private static final int RESPONSE_BYTES_MAX = 64 * 1024;
  private static final int THREADS = 2;

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final URI url;
  private final Map<String, String> headers;
  private final Duration timeout;
  private final ExecutorService threads;
  private final HttpClient http;
  private final FairBudget inFlight = new FairBudget(ASKED_MAX);
  private final Interval warnings = new Interval(Clock.SYSTEM, Duration.ofSeconds(10));

  /// @param timeout the time limit for the complete response
  /// @param tls the TLS context, or null to trust the JDK's default CAs
  public HttpSource(
      URI url, Duration timeout, @Nullable SSLContext tls, Map<String, String> headers) {
    this.url = url;
    this.headers = Map.copyOf(headers);
    this.timeout = timeout;
    threads =
        Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().daemon().name("relais-ask-", 0).factory());
    http = WebService.client(timeout, tls).executor(threads).build();
  }

  @Override
  public boolean mayBringRules() {
    return true;
  }

  @Override
  public String name() {
    return "http";
  }

  @Override
  public void authenticate(
      Client client, @Nullable String username, byte @Nullable [] password, Reply reply) {
    if (username == null && password == null) {
      reply.accept(Answer.ABSTAIN);
      return;
    }
    byte[] requestBody;
    try {
      requestBody = requestBody(client, username, password);
    } catch (CharacterCodingException unused) {
      reply.accept(
          new Answer.Refuse(
              ReasonCode.BAD_USER_NAME_OR_PASSWORD, "the password is not UTF-8 text"));
      return;
    }
    String address = client.network();
    if (!inFlight.take(address, 1)) {
      reply.accept(Answer.NO_ROOM);
      return;
    }
    if (url.getHost() != null) {
      sendRequest(url, requestBody, username, address, reply);
      return;
    }
    // The host name must be resolved first, which must not block a loop.
    Threads.light()
        .start(
            () -> {
              try {
                sendRequest(Urls.forHttpClient(url), requestBody, username, address, reply);
              } catch (UnknownHostException e) {
                inFlight.giveBack(address, 1);
                reply.accept(failed(e));
              }
            });
  }

  private void sendRequest(
      URI at, byte[] requestBody, @Nullable String username, String address, Reply reply) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(at)
            .timeout(timeout)
            .header("Content-Type", "application/json")
            .header("Accept", "application/json")
            .POST(BodyPublishers.ofByteArray(requestBody));
    headers.forEach(request::setHeader);
    CompletableFuture<HttpResponse<byte[]>> exchange =
        RepeatableRequest.send(
            http, request.build(), LimitedBody.of(BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX));
    exchange
        .copy()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle(
            (response, failure) -> response == null ? failed(failure) : judge(username, response))
        .whenComplete(
            (answer, error) -> {
              exchange.cancel(true); // aborts the request if it is still running
              inFlight.giveBack(address, 1);
              reply.accept(error == null ? answer : failed(error));
            });
  }

  private static byte[] requestBody(
      Client client, @Nullable String username, byte @Nullable [] given)
      throws CharacterCodingException {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("clientId", client.ownId());
    if (username != null) {
      fields.put("username", username);
    }
    if (given != null) {
      fields.put(
          "password",
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(given)).toString());
    }
    if (client.address() instanceof InetSocketAddress internet) {
      fields.put("address", NetUtil.toSocketAddressString(internet));
    }
    fields.put("listener", client.listener());
    return JSON.writeValueAsBytes(fields);
  }

  private Answer judge(@Nullable String username, HttpResponse<byte[]> response) {
    return switch (response.statusCode()) {
      case 200 -> judge(username, response.body());
      case 204 -> new Answer.Accept(username);
      default -> invalidResponse("it responded with status " + response.statusCode());
    };
  }

  private Answer judge(@Nullable String username, byte[] body) {
    Map<?, ?> response;
    try {
      response = JSON.readValue(body, Map.class);
    } catch (JacksonException e) { // do not log the exception's message, which quotes the response
      response = null;
    }
    if (response == null) {
      return invalidResponse("its response is not a JSON object");
    }
    return switch (response.get("result") instanceof String text ? text : null) {
      case "allow" -> allowed(username, response);
      case "deny" ->
          new Answer.Refuse(
              ReasonCode.BAD_USER_NAME_OR_PASSWORD, "the HTTP service refused this client");
      case "ignore" -> Answer.ABSTAIN;
      case null, default -> invalidResponse("its response needs a result: allow, deny or ignore");
    };
  }

  private Answer allowed(@Nullable String username, Map<?, ?> response) {
    Object name = response.get("username");
    if (name != null && !(name instanceof String text && !text.isEmpty())) {
      return invalidResponse("the username in its response is not a string");
    }
    Object acl = response.get("acl");
    Grant grant;
    try {
      grant = acl == null ? Grant.NONE : new Grant(Long.MAX_VALUE, Grant.rules(acl));
    } catch (IllegalArgumentException e) {
      return invalidResponse("its response contains an invalid acl: " + e.getMessage());
    }
    try {
      return new Answer.Accept(
          name == null ? username : (String) name, grant.withGroups(response.get("groups")));
    } catch (IllegalArgumentException e) {
      return invalidResponse("its response contains invalid groups: " + e.getMessage());
    }
  }

  private Answer failed(Throwable failure) {
    // The HTTP client's timeout and ours expire at the same time, so either can fire first.
    boolean timedOut =
        failure instanceof TimeoutException || failure.getCause() instanceof HttpTimeoutException;
    return invalidResponse(
        timedOut
            ? "it did not respond within " + timeout.toMillis() + " ms"
            : WebService.problem(failure));
  }

  private Answer invalidResponse(String reason) {
    if (warnings.tryStart()) {
      LOG.warn(
          "The HTTP login service at {} gave no valid response, so Relais refuses clients: {}",
          WebService.shown(url),
          reason);
    }
    return new Answer.Refuse(
        ReasonCode.SERVER_UNAVAILABLE, "the HTTP service gave no valid response: " + reason);
  }

  @Override
  public void close() {
    http.shutdownNow();
    threads.shutdown();
  }
}
