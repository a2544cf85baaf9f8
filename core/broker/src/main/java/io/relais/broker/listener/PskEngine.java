package io.relais.broker.listener;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// TLS with pre-shared keys, which the JDK lacks. The `psk` plugin implements this interface. It
/// has no Netty types, because the embedded broker relocates Netty.
public interface PskEngine {
  /// Reads the keys of a listener.
  ///
  /// @param warnings receives a message about the lines of the file that are skipped
  /// @throws IOException with a message that names the file and the problem, and quotes no key
  Server open(PskSettings settings, Consumer<String> warnings) throws IOException;

  /// The keys of one listener. Any thread may use it.
  interface Server extends AutoCloseable {
    Session accept();

    /// Starts reloading the keys when their file changes.
    ///
    /// @param onChange runs on any thread after the keys have been reloaded
    void watch(Runnable onChange);

    @Override
    void close();
  }

  /// The TLS state of one connection. No method blocks. One thread at a time may use it.
  interface Session {
    /// Processes one complete TLS record from the client.
    ///
    /// @return the decrypted data, which may be empty
    /// @throws Failure if the connection cannot continue. [#output] may then contain an alert
    byte[] receive(byte[] record) throws Failure;

    /// Encrypts data of up to [TlsRecords#BYTES_MAX], starting a new record.
    void send(byte[] data) throws IOException;

    /// Removes and returns the records that must be sent to the client.
    ByteBuffer output();

    /// Returns the identity that the client has proven, or null during the handshake.
    @Nullable String identity();

    /// Whether the key with which the client has proven its identity has since been removed or
    /// changed.
    boolean isRevoked();

    /// Whether either side has ended the TLS session.
    boolean isClosed();

    /// Ends the TLS session, and adds the alert for that to the [#output].
    void close() throws IOException;
  }

  /// A TLS error, with the explanation for operators.
  final class Failure extends SSLException {
    private static final long serialVersionUID = 1;

    private final transient Cause explanation;

    public Failure(Cause explanation, @Nullable Throwable cause) {
      super(cause == null ? explanation.reason() : cause.toString(), cause);
      this.explanation = explanation;
    }

    public Cause explanation() {
      return explanation;
    }
  }
}
