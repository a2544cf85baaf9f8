package io.relais.plugins.psk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.bouncycastle.tls.CipherSuite;
import org.bouncycastle.tls.NamedGroup;
import org.bouncycastle.tls.PSKTlsServer;
import org.bouncycastle.tls.ProtocolVersion;
import org.bouncycastle.tls.TlsPSKIdentityManager;
import org.bouncycastle.tls.crypto.TlsCrypto;
import org.jspecify.annotations.Nullable;

/// What the server offers in the handshake of one connection. TLS sessions cannot be resumed, so a
/// removed key stops working for the next connection.
///
/// Owner: the connection's [PskSession].
final class Negotiation extends PSKTlsServer {
  private static final int HANDSHAKE_MESSAGE_BYTES_MAX = 8_192;
  private static final int DECOY_KEY_BYTES = 32;

  private final Identities identities;
  private @Nullable String identity;

  /// @param keys returns the key of an identity, or null if the identity is unknown
  Negotiation(TlsCrypto crypto, @Nullable String hint, Function<String, byte @Nullable []> keys) {
    this(crypto, new Identities(crypto, hint, keys));
  }

  private Negotiation(TlsCrypto crypto, Identities identities) {
    super(crypto, identities);
    this.identities = identities;
  }

  private static final class Identities implements TlsPSKIdentityManager {
    private final TlsCrypto crypto;
    private final @Nullable String hint;
    private final Function<String, byte @Nullable []> keys;
    private byte @Nullable [] usedKey;

    Identities(TlsCrypto crypto, @Nullable String hint, Function<String, byte @Nullable []> keys) {
      this.crypto = crypto;
      this.hint = hint;
      this.keys = keys;
    }

    @Override
    public byte @Nullable [] getHint() {
      return hint == null ? null : hint.getBytes(StandardCharsets.UTF_8);
    }

    /// An unknown identity gets a random key, so that its handshake fails in the same way as with a
    /// wrong key (RFC 4279, section 2).
    @Override
    public byte[] getPSK(byte[] identity) {
      byte[] decoy = new byte[DECOY_KEY_BYTES];
      crypto.getSecureRandom().nextBytes(decoy);
      byte[] key = keys.apply(new String(identity, StandardCharsets.UTF_8));
      usedKey = key;
      return key == null ? decoy : key.clone(); // Bouncy Castle erases the array
    }
  }

  /// Returns the identity that the client has proven, or null during the handshake.
  @Nullable String identity() {
    return identity;
  }

  boolean isRevoked() {
    return identity != null && !Arrays.equals(identities.usedKey, identities.keys.apply(identity));
  }

  @Override
  public void notifyHandshakeComplete() throws IOException {
    super.notifyHandshakeComplete();
    identity =
        new String(
            context.getSecurityParametersConnection().getPSKIdentity(), StandardCharsets.UTF_8);
  }

  @Override
  protected ProtocolVersion[] getSupportedVersions() {
    return ProtocolVersion.TLSv12.only();
  }

  /// Prefers forward secrecy, and then authenticated encryption. Small devices often have only one
  /// of the last suites. DHE is omitted, because it would occupy an event loop for milliseconds.
  @Override
  protected int[] getSupportedCipherSuites() {
    return new int[] {
      CipherSuite.TLS_ECDHE_PSK_WITH_AES_128_GCM_SHA256,
      CipherSuite.TLS_ECDHE_PSK_WITH_AES_256_GCM_SHA384,
      CipherSuite.TLS_ECDHE_PSK_WITH_CHACHA20_POLY1305_SHA256,
      CipherSuite.TLS_ECDHE_PSK_WITH_AES_128_CBC_SHA256,
      CipherSuite.TLS_ECDHE_PSK_WITH_AES_256_CBC_SHA384,
      CipherSuite.TLS_ECDHE_PSK_WITH_AES_128_CBC_SHA,
      CipherSuite.TLS_ECDHE_PSK_WITH_AES_256_CBC_SHA,
      CipherSuite.TLS_PSK_WITH_AES_128_GCM_SHA256,
      CipherSuite.TLS_PSK_WITH_AES_256_GCM_SHA384,
      CipherSuite.TLS_PSK_WITH_CHACHA20_POLY1305_SHA256,
      CipherSuite.TLS_PSK_WITH_AES_128_CCM,
      CipherSuite.TLS_PSK_WITH_AES_256_CCM,
      CipherSuite.TLS_PSK_WITH_AES_128_CCM_8,
      CipherSuite.TLS_PSK_WITH_AES_256_CCM_8,
      CipherSuite.TLS_PSK_WITH_AES_128_CBC_SHA256,
      CipherSuite.TLS_PSK_WITH_AES_256_CBC_SHA384,
      CipherSuite.TLS_PSK_WITH_AES_128_CBC_SHA,
      CipherSuite.TLS_PSK_WITH_AES_256_CBC_SHA
    };
  }

  @Override
  protected boolean preferLocalCipherSuites() {
    return true;
  }

  /// Without a common curve, the handshake uses a cipher suite without ECDHE.
  @Override
  protected int getMaximumNegotiableCurveBits() {
    return Math.max(0, NamedGroup.getCurveBits(commonCurve()));
  }

  @Override
  protected int selectECDH(int minimumCurveBits) {
    return commonCurve();
  }

  /// Chooses the cheapest curve. The client's first choice can be expensive for both sides: Mbed
  /// TLS 2 lists P-521 first.
  ///
  /// @return -1 if there is no common curve
  private int commonCurve() {
    int[] offered = context.getSecurityParametersHandshake().getClientSupportedGroups();
    return offered == null
        ? NamedGroup.secp256r1
        : IntStream.of(NamedGroup.x25519, NamedGroup.secp256r1, NamedGroup.secp384r1)
            .filter(curve -> IntStream.of(offered).anyMatch(other -> other == curve))
            .findFirst()
            .orElse(-1);
  }

  @Override
  public int getMaxHandshakeMessageSize() {
    return HANDSHAKE_MESSAGE_BYTES_MAX;
  }

  @Override
  public void notifySecureRenegotiation(boolean isSupported) {
    // Many small clients lack this extension. It is not needed, because renegotiation is refused.
  }
}
