package io.relais.plugins.psk;

import io.relais.broker.listener.Cause;
import io.relais.broker.listener.PskEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.bouncycastle.tls.AlertDescription;
import org.bouncycastle.tls.TlsFatalAlert;
import org.bouncycastle.tls.TlsServerProtocol;
import org.jspecify.annotations.Nullable;

/// One connection in Bouncy Castle's non-blocking mode.
///
/// Owner: a thread for handshakes, then the connection's loop. Limits: one record in each
/// direction, if the caller takes the output after each call.
final class PskSession implements PskEngine.Session {
  static final Cause WRONG_KEY =
      new Cause(
          "its identity or its pre-shared key is wrong",
          "Compare both with psk.file, which has the key in hexadecimal.");
  static final Cause NO_SUITE =
      new Cause(
          "it offers no cipher suite with a pre-shared key that this listener supports",
          "Give it an identity and a key, and turn on PSK or ECDHE-PSK with AES. For certificates, use"
              + " another listener.");
  static final Cause VERSION =
      new Cause(
          "it does not offer TLS 1.2",
          "Pre-shared keys work only with TLS 1.2, so allow that version in the client.");
  static final Cause OTHER =
      new Cause(
          "the TLS handshake failed",
          "Check that it uses TLS 1.2 with a pre-shared key. The debug log level shows the error.");

  private final TlsServerProtocol protocol = new TlsServerProtocol();
  private final Negotiation negotiation;

  PskSession(Negotiation negotiation) {
    this.negotiation = negotiation;
    try {
      protocol.accept(negotiation);
    } catch (IOException e) {
      throw new UncheckedIOException("Accepting reads no input, so it cannot fail", e);
    }
  }

  @Override
  public byte[] receive(byte[] record) throws PskEngine.Failure {
    boolean wasSecured = identity() != null;
    try {
      protocol.offerInput(record);
      // The only response after the handshake refuses a renegotiation. A client that repeats the
      // request without reading could fill the memory with these responses.
      if (wasSecured && !protocol.isClosed() && protocol.getAvailableOutputBytes() > 0) {
        protocol.close();
      }
    } catch (IOException e) {
      throw new PskEngine.Failure(explain(e), e);
    }
    byte[] data = new byte[protocol.getAvailableInputBytes()];
    protocol.readInput(data, 0, data.length);
    return data;
  }

  private static Cause explain(IOException failure) {
    if (!(failure instanceof TlsFatalAlert alert)) {
      return OTHER;
    }
    return switch (alert.getAlertDescription()) {
      case AlertDescription.bad_record_mac, AlertDescription.decrypt_error -> WRONG_KEY;
      case AlertDescription.handshake_failure -> NO_SUITE;
      case AlertDescription.protocol_version -> VERSION;
      default -> OTHER;
    };
  }

  @Override
  public void send(byte[] data) throws IOException {
    protocol.writeApplicationData(data, 0, data.length);
  }

  @Override
  public ByteBuffer output() {
    byte[] records = new byte[protocol.getAvailableOutputBytes()];
    protocol.readOutput(records, 0, records.length);
    return ByteBuffer.wrap(records);
  }

  @Override
  public @Nullable String identity() {
    return negotiation.identity();
  }

  @Override
  public boolean isRevoked() {
    return negotiation.isRevoked();
  }

  @Override
  public boolean isClosed() {
    return protocol.isClosed();
  }

  @Override
  public void close() throws IOException {
    protocol.close();
  }
}
