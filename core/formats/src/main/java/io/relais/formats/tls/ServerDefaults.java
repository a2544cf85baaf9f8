package io.relais.formats.tls;

/// Process-wide settings of the JDK's TLS implementation.
public final class ServerDefaults {
  private ServerDefaults() {}

  /// Sets the system properties. The JDK reads them when the process first uses TLS.
  public static void applyToProcess() {
    // A handshake costs the server much more than the client. With TLS 1.2, a client could
    // otherwise renegotiate over and over on the same connection.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    // Accept any server name (SNI) that a client sends, such as `broker.lan.` or `::1`. A listener
    // has only one certificate, so the name is irrelevant.
    System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
  }
}
