package io.relais.broker.listener;

import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/// The certificate or pre-shared key that a client has proven in its TLS handshake.
///
/// Owner: the channel's loop.
public interface TlsCredential {
  /// Set during the handshake, if the client has a credential that can be revoked.
  AttributeKey<TlsCredential> KEY = AttributeKey.valueOf(TlsCredential.class, "credential");

  /// Returns why the credential has been revoked since the handshake, or null if it has not.
  @Nullable String revocation();
}
