package io.relais.formats.tls;

/// Settings of the JDK's TLS that apply to a whole process.
public final class ServerDefaults {
  private ServerDefaults() {}

  /// The JDK reads them when the process first uses TLS.
  public static void applyToProcess() {
    // A handshake costs the server much more than the client. With TLS 1.2, a client could start
    // one after another on the same connection.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    // Accepts any name that a client asks for (SNI), such as `broker.lan.` or `::1`. A listener has
    // one certificate, so the name decides nothing.
    System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
  }
}
