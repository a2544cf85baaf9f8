package io.relais.manager.installation;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Json;
import io.relais.manager.host.Programs;
import io.relais.manager.secrets.Certificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Checks whether a managed broker works, with health requests, MQTT connections and test messages.
public final class Probes {
  /// The topic for test messages. Wildcard filters such as `#` do not match it.
  private static final String TOPIC = "$manager/test";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;
  private static final int HEALTH_MILLIS = 5_000;
  private static final int DELIVERY_WAIT_MILLIS = 100;
  private static final int CONNACK = 0x20;

  /// A CONNECT packet in hex, for MQTT 3.1.1 with a clean session and no client ID.
  private static final String CONNECT = "100c00044d5154540402003c0000";

  private Probes() {}

  /// Sends a QoS 1 message from each node to each node.
  public static void exchangeMessages(List<Installation> all, Steps steps) throws IOException {
    String run = "/" + UUID.randomUUID();
    Set<String> missing = new ConcurrentSkipListSet<>();
    all.forEach(from -> all.forEach(to -> missing.add(from.name() + " to " + to.name())));
    var allArrived = new CountDownLatch(missing.size());
    var problem = new AtomicReference<>("");
    List<Thread> listeners = new ArrayList<>();
    for (Installation to : all) {
      listeners.add(
          Thread.ofVirtual()
              .start(
                  () ->
                      listen(
                          to,
                          payload -> {
                            if (missing.remove(payload.replace(run, " to " + to.name()))) {
                              allArrived.countDown();
                            }
                          },
                          problem)));
    }
    try {
      // Publish repeatedly, because nothing signals when the receiving threads have subscribed, so
      // the first messages may be missed.
      boolean arrived =
          steps.await(
              TIMEOUT,
              () -> {
                for (Installation from : all) {
                  try {
                    from.api()
                        .call(
                            "POST",
                            "/api/v1/publish",
                            Map.of("topic", TOPIC, "payload", from.name() + run, "qos", 1));
                  } catch (ApiFailure e) {
                    problem.set("; " + e.getMessage());
                  }
                }
                return awaitArrival(allArrived);
              });
      if (!arrived) {
        throw new IOException(
            "no message was delivered from " + String.join(", ", missing) + problem.get());
      }
    } finally {
      listeners.forEach(Thread::interrupt);
    }
  }

  private static boolean awaitArrival(CountDownLatch messages) throws IOException {
    try {
      return messages.await(DELIVERY_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      throw Programs.interrupted();
    }
  }

  private static void listen(
      Installation node, Consumer<String> payloads, AtomicReference<String> problem) {
    try {
      node.api()
          .listen(
              ApiClient.path("/api/v1/subscribe", Map.of("filter", TOPIC)),
              (_, event) ->
                  payloads.accept(Json.MAPPER.readTree(event).path("payload").asString("")));
    } catch (IOException | ApiFailure e) {
      problem.set("; " + node.name() + ": " + e.getMessage());
    }
  }

  /// Whether an MQTT broker responds on this loopback port.
  static boolean speaksMqtt(ManagerEnvironment environment, int port) {
    try {
      var _ = environment.connect("127.0.0.1", port, null);
      return true;
    } catch (IOException silent) {
      return false;
    }
  }

  /// Sends an MQTT CONNECT without a password, as a device would. Throws if no CONNACK arrives, but
  /// not if the CONNACK refuses the connection.
  ///
  /// @param caPem the certificate to trust, as PEM, or null to connect without TLS
  /// @return whether the connection was accepted
  static boolean connect(String address, int port, @Nullable String caPem) throws IOException {
    try (var socket = caPem == null ? new Socket() : newTlsSocket(caPem)) {
      socket.connect(new InetSocketAddress(address, port), RESPONSE_TIMEOUT_MILLIS);
      socket.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
      socket.getOutputStream().write(HexFormat.of().parseHex(CONNECT));
      byte[] response = socket.getInputStream().readNBytes(4);
      if (response.length == 0) {
        throw new IOException("the connection was closed; the node may be draining or not ready");
      }
      if (response.length < 4 || response[0] != CONNACK) {
        throw new IOException("the response is not MQTT");
      }
      return response[3] == 0;
    }
  }

  /// Requests `/health/ready`, which needs no credentials.
  ///
  /// @param tls null for HTTP
  static JsonNode health(URI dashboard, @Nullable SSLContext tls) throws IOException {
    var request =
        (HttpURLConnection)
            dashboard.resolve("/health/ready").toURL().openConnection(Proxy.NO_PROXY);
    if (tls != null && request instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls.getSocketFactory());
      // The connection cannot be reused, because each request has its own socket factory.
      secure.setRequestProperty("Connection", "close");
    }
    request.setConnectTimeout(HEALTH_MILLIS);
    request.setReadTimeout(HEALTH_MILLIS);
    try (InputStream body =
        request.getResponseCode() < 400 ? request.getInputStream() : request.getErrorStream()) {
      return Json.MAPPER.readTree(body == null ? new byte[0] : body.readNBytes(4_096));
    } catch (JacksonException e) {
      throw new IOException("the response is not from Relais", e);
    }
  }

  private static Socket newTlsSocket(String caPem) throws IOException {
    var socket = (SSLSocket) trust(caPem).getSocketFactory().createSocket();
    var parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    return socket;
  }

  /// @param pem the only certificate to trust, which can be the server's own
  static SSLContext trust(String pem) throws IOException {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry("trusted", Certificates.parse(pem));
      var trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      return context(trust.getTrustManagers());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JDK has PKIX", e);
    }
  }

  /// Accepts every certificate. Use it only if no secret is sent, or through an SSH tunnel.
  static SSLContext trustAny() {
    return context(new AnyCertificate());
  }

  private static SSLContext context(TrustManager... trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JDK has TLS", e);
    }
  }
}
