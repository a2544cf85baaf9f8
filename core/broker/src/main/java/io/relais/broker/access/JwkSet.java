package io.relais.broker.access;

import com.nimbusds.jose.Algorithm;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.relais.formats.tls.TlsFile;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.WebService;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A set of public keys (RFC 7517) from a URL or a file. The set is fetched periodically, and when
/// a token names an unknown key. If fetching fails, the old keys stay in use.
///
/// Owner: the thread `relais-keys` replaces `keys`, and any thread may read that field. Limits: 1
/// MiB, [#KEYS_MAX] keys, and five seconds to fetch them. [Authentication] limits how many tokens
/// can wait.
final class JwkSet implements TokenKeys {
  static final int BYTES_MAX = 1 << 20;
  static final int KEYS_MAX = 100;
  static final Duration UNKNOWN_KEY_PAUSE = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(JwkSet.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The prefix that precedes the 32 bytes of an Ed25519 key in its X.509 encoding (RFC 8410).
  private static final byte[] ED25519_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  /// Reads the text of the set.
  private interface Reader {
    String read() throws IOException, InterruptedException;
  }

  private final String where;
  private final Reader reader;
  private final @Nullable HttpClient http;
  private final long pauseNanos;
  private final ScheduledThreadPoolExecutor thread;
  private volatile @Nullable List<TokenKey> keys; // null until the first successful fetch

  // Used only by the thread `relais-keys`.
  private boolean fetched;
  private long fetchedNanos;

  /// @param refresh how often to fetch the key set
  static JwkSet at(URI url, Duration refresh, Duration unknownKeyPause) {
    return at(url, null, refresh, unknownKeyPause);
  }

  static JwkSet at(URI url, @Nullable SSLContext tls, Duration refresh, Duration unknownKeyPause) {
    HttpClient http = WebService.client(TIMEOUT, tls).build();
    return new JwkSet(WebService.shown(url), () -> get(http, url), http, refresh, unknownKeyPause);
  }

  static JwkSet in(Path file, Duration refresh, Duration unknownKeyPause) {
    return new JwkSet(file.toString(), () -> read(file), null, refresh, unknownKeyPause);
  }

  private JwkSet(
      String where,
      Reader reader,
      @Nullable HttpClient http,
      Duration refresh,
      Duration unknownKeyPause) {
    this.where = where;
    this.reader = reader;
    this.http = http;
    this.pauseNanos = unknownKeyPause.toNanos();
    thread =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("relais-keys").factory());
    thread.scheduleWithFixedDelay(this::fetch, 0, refresh.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void find(JWSHeader header, Consumer<Found> callback) {
    List<TokenKey> matching = matchingKeys(header);
    if (matching != null && !matching.isEmpty()) {
      callback.accept(new Found.Keys(matching));
      return;
    }
    try {
      thread.execute(() -> callback.accept(fetchAndFind(header)));
    } catch (RejectedExecutionException e) {
      callback.accept(unavailable(ReasonCode.SERVER_SHUTTING_DOWN, "the node is stopping"));
    }
  }

  /// Looks up the keys for a token again, and fetches the key set if there is still no match. All
  /// fetches run on the same thread as this method, `relais-keys`, so a token that was queued
  /// behind a fetch finds the new keys without fetching again.
  private Found fetchAndFind(JWSHeader header) {
    List<TokenKey> matching = matchingKeys(header);
    boolean found = matching != null && !matching.isEmpty();
    if (!found && (!fetched || System.nanoTime() - fetchedNanos >= pauseNanos)) {
      fetch();
      matching = matchingKeys(header);
    }
    return matching == null
        ? unavailable(
            ReasonCode.SERVER_UNAVAILABLE, "cannot fetch the token signing keys from " + where)
        : new Found.Keys(matching);
  }

  private static Found unavailable(ReasonCode reason, String description) {
    return new Found.Unavailable(new Answer.Refuse(reason, description));
  }

  /// @return null if no keys have been fetched yet
  private @Nullable List<TokenKey> matchingKeys(JWSHeader header) {
    List<TokenKey> now = keys;
    return now == null ? null : now.stream().filter(key -> key.fits(header)).toList();
  }

  private void fetch() {
    fetched = true;
    try {
      List<TokenKey> read = parse(reader.read());
      keys = read;
      LOG.debug("Fetched {} token signing keys from {}", read.size(), where);
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt(); // the node is stopping
    } catch (IOException e) {
      warn(e.getMessage());
    } catch (ParseException | RuntimeException unused) {
      // do not log the exception's message, which quotes the content
      warn("this is not a key set (JWKS)");
    } finally {
      fetchedNanos = System.nanoTime();
    }
  }

  private void warn(@Nullable String reason) {
    String rest = keys == null ? "Relais accepts no tokens" : "the old keys stay in use";
    LOG.warn("Cannot fetch the token signing keys from {}, so {}: {}", where, rest, reason);
  }

  private static String get(HttpClient http, URI url) throws IOException, InterruptedException {
    HttpResponse<String> answer =
        WebService.fetchJson(http, url, HttpRequest.newBuilder(), TIMEOUT, BYTES_MAX);
    if (answer.statusCode() != 200) {
      throw new IOException(
          "the server responded with status " + answer.statusCode() + ", not 200");
    }
    return answer.body();
  }

  private static String read(Path file) throws IOException {
    return TlsFile.read(file, BYTES_MAX).text();
  }

  private List<TokenKey> parse(String text) throws ParseException, IOException {
    SigningKeys published = SigningKeys.parse(JSONObjectUtils.parse(text));
    if (published.total() > KEYS_MAX) {
      throw new IOException("it has " + published.total() + " keys, more than " + KEYS_MAX);
    }
    List<TokenKey> usable = new ArrayList<>();
    int damaged = published.unreadable();
    for (JWK jwk : published.keys()) {
      try {
        TokenKey key = usable(jwk);
        if (key != null) {
          usable.add(key);
        }
      } catch (GeneralSecurityException | JOSEException e) {
        LOG.warn("Cannot use a key from {}: {}", where, e.getMessage());
      } catch (RuntimeException unused) {
        // do not log the exception's message, which quotes the key
        damaged++;
      }
    }
    if (damaged > 0 && usable.isEmpty()) {
      throw new IOException("all its keys are malformed or of an unknown type");
    }
    if (damaged > 0 && keys == null) {
      LOG.warn("Ignoring {} keys from {} that are malformed or of an unknown type", damaged, where);
    }
    return List.copyOf(usable);
  }

  /// @return null if this type of key is not supported, for example a symmetric secret, which
  ///   should never be published
  private static @Nullable TokenKey usable(JWK jwk) throws JOSEException, GeneralSecurityException {
    PublicKey publicKey =
        switch (jwk) {
          case RSAKey rsa -> rsa.toRSAPublicKey();
          case ECKey ec -> ec.toECPublicKey();
          case OctetKeyPair pair when pair.getCurve().equals(Curve.Ed25519) -> ed25519(pair);
          default -> null;
        };
    if (publicKey == null) {
      return null;
    }
    TokenKey key = TokenKey.of(jwk.getKeyID(), publicKey);
    Algorithm declaredAlgorithm = jwk.getAlgorithm();
    return declaredAlgorithm == null
        ? key
        : key.only(JWSAlgorithm.parse(declaredAlgorithm.getName()));
  }

  private static PublicKey ed25519(OctetKeyPair pair) throws GeneralSecurityException {
    byte[] x = pair.getDecodedX();
    if (x.length != 32) {
      throw new InvalidKeySpecException("an Ed25519 key must have 32 bytes, not " + x.length);
    }
    byte[] encoded = Arrays.copyOf(ED25519_PREFIX, ED25519_PREFIX.length + x.length);
    System.arraycopy(x, 0, encoded, ED25519_PREFIX.length, x.length);
    return KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(encoded));
  }

  @Override
  public void close() {
    thread.shutdownNow();
    if (http != null) {
      http.shutdownNow();
    }
  }
}
