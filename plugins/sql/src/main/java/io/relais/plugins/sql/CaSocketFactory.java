package io.relais.plugins.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.formats.tls.ClientTls;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import io.relais.formats.tls.Trust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.sql.SQLException;
import javax.net.ssl.SSLSocketFactory;

/// Makes the PostgreSQL driver trust the CAs that Relais has read, because the driver's own reader
/// understands fewer encodings. The driver creates this class by name, and verifies the host name.
///
/// Owner: immutable.
public final class CaSocketFactory extends SSLSocketFactory {
  private final SSLSocketFactory sockets;

  /// @param pem the result of [#certificates]
  public CaSocketFactory(String pem) throws IOException {
    Trust trust = Trust.of(Pem.certificates(new TlsFile(Path.of("ca"), pem.getBytes(UTF_8))));
    sockets = new ClientTls(null, null, null).context(trust).getSocketFactory();
  }

  /// Reads the file of the `ca` setting, and returns its certificates as PEM.
  static String certificates(Path ca) throws SQLException {
    try {
      return Pem.certificatesText(TlsFile.read(ca));
    } catch (IOException e) {
      throw new SQLException(e.getMessage(), "08001", e); // the SQLSTATE of a failed connection
    }
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    return sockets.createSocket(plain, host, port, autoClose);
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return sockets.createSocket(host, port);
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return sockets.createSocket(host, port, local, localPort);
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return sockets.createSocket(host, port);
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return sockets.createSocket(host, port, local, localPort);
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return sockets.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return sockets.getSupportedCipherSuites();
  }
}
