package io.relais.broker.listener;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslServerSessionContext;
import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.OpenSslSessionTicketKey;
import io.netty.handler.ssl.OpenSslX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.relais.broker.settings.ClientCertificate;
import io.relais.formats.tls.CipherSuites;
import io.relais.formats.tls.Identity;
import io.relais.formats.tls.Trust;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A listener's native TLS implementation, which is faster than the JDK's but supports fewer
/// features.
///
/// The keys for TLS 1.3 session tickets are derived from the private key, the certificate and the
/// current day, so all nodes with that private key can resume each other's sessions. TLS 1.2 uses a
/// separate context with random ticket keys, because a TLS 1.2 ticket contains the connection's
/// secret. With derived ticket keys, a stolen private key would decrypt all recorded TLS 1.2
/// traffic.
///
/// Owner: the thread of [TlsIdentity] that watches the certificate files. Any thread may use the
/// engines.
final class BoringSsl {
  private static final Logger LOG = LoggerFactory.getLogger(BoringSsl.class);
  private static final String TLS_13 = "TLSv1.3";
  private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

  /// The session ID context for all nodes. A ticket is valid only in a context with the same ID,
  /// and Netty would give each context its own ID.
  private static final byte[] SHARED_CONTEXT_ID = "netty".getBytes(StandardCharsets.US_ASCII);

  /// The TLS 1.3 cipher suites, which BoringSSL always offers.
  private static final List<String> TLS_13_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  private final Identity identity;
  private final List<ServerHello.Engine> engines = new ArrayList<>();
  private @Nullable OpenSslSessionContext sharedSessions;
  private long day = Long.MIN_VALUE;

  BoringSsl(String listener, TlsSettings settings, Identity identity, Instant now) {
    this.identity = identity;
    List<String> suites = CipherSuites.chosen(settings.ciphers());
    String obstacle = obstacle(settings, suites);
    if (obstacle != null) {
      LOG.debug("listener {}: only the JDK serves TLS, because {}", listener, obstacle);
      return;
    }
    List<String> known = suites.stream().filter(OpenSsl::isCipherSuiteAvailable).toList();
    try {
      if (settings.versions().contains(TLS_13)) {
        SslContext shared = context(known, List.of(TLS_13));
        engines.add(buffers -> withClientsOrder(shared.newHandler(buffers)));
        var sessions = (OpenSslServerSessionContext) shared.sessionContext();
        sessions.setSessionIdContext(SHARED_CONTEXT_ID);
        sharedSessions = sessions;
        rotateTicketKeys(now);
      }
      // Skip TLS 1.2 if none of its cipher suites is configured, because BoringSSL would then offer
      // its default suites.
      if (settings.versions().contains("TLSv1.2") && !TLS_13_SUITES.containsAll(known)) {
        // Enable TLS 1.3 in this context too, if it is configured, so that a client that supports
        // TLS 1.3 cannot be downgraded to TLS 1.2.
        SslContext tls12Context = context(known, settings.versions());
        engines.add(tls12Context::newHandler);
        ((OpenSslSessionContext) tls12Context.sessionContext()).setTicketKeys();
      }
    } catch (IOException e) {
      LOG.info(
          "listener {}: the JDK handles the TLS that BoringSSL cannot: {}",
          listener,
          e.getMessage());
    }
  }

  private @Nullable String obstacle(TlsSettings settings, List<String> suites) {
    if (settings.clientCertificate() != ClientCertificate.NONE) {
      return "BoringSSL may refuse some client certificates";
    }
    if (!suites.containsAll(TLS_13_SUITES)) {
      return "BoringSSL cannot disable TLS 1.3 cipher suites";
    }
    if (!List.of("RSA", "EC").contains(identity.key().getAlgorithm())) {
      return "the key is neither RSA nor EC";
    }
    return OpenSsl.isAvailable() ? null : "BoringSSL is missing: " + OpenSsl.unavailabilityCause();
  }

  private SslContext context(List<String> suites, List<String> versions) throws IOException {
    // This factory converts the key for BoringSSL once, instead of in each handshake.
    return SslContextBuilder.forServer(
            identity.initialize(new OpenSslX509KeyManagerFactory(), "key"))
        .sslProvider(SslProvider.OPENSSL)
        // trust no CAs; by default, Netty would load all of the system's CAs
        .trustManager(Trust.factory(List.of()))
        .option(OpenSslContextOption.USE_TASKS, false)
        .ciphers(suites)
        .protocols(versions)
        .sessionTimeout(DAY_SECONDS)
        .build();
  }

  /// Makes the handshake follow the client's order of preference. A client sends a key share for
  /// its preferred curve, so choosing another curve would cost a round trip.
  private static SslHandler withClientsOrder(SslHandler tls) {
    var parameters = new SSLParameters();
    parameters.setUseCipherSuitesOrder(false);
    tls.engine().setSSLParameters(parameters);
    return tls;
  }

  /// Returns the factories for TLS handlers, in the order in which to try them on a ClientHello.
  /// The list is empty if BoringSSL cannot serve this listener.
  List<ServerHello.Engine> engines() {
    return engines;
  }

  /// Installs the session ticket keys. Today's key encrypts new tickets. The keys of the two
  /// previous days are still accepted because tickets last two days, and tomorrow's key because
  /// another node's clock may be ahead.
  void rotateTicketKeys(Instant now) {
    long today = now.getEpochSecond() / DAY_SECONDS;
    if (sharedSessions != null && today != day) {
      day = today;
      sharedSessions.setTicketKeys(key(day), key(day - 1), key(day - 2), key(day + 1));
    }
  }

  private OpenSslSessionTicketKey key(long dayNumber) {
    try {
      Mac mac = Mac.getInstance("HmacSHA384");
      mac.init(new SecretKeySpec(identity.key().getEncoded(), mac.getAlgorithm()));
      mac.update(identity.chain().getFirst().getEncoded());
      String purpose = "relais tickets " + dayNumber;
      byte[] bits = mac.doFinal(purpose.getBytes(StandardCharsets.UTF_8));
      return new OpenSslSessionTicketKey(
          Arrays.copyOfRange(bits, 0, 16),
          Arrays.copyOfRange(bits, 16, 32),
          Arrays.copyOfRange(bits, 32, 48));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC", e);
    }
  }
}
