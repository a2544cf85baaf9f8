package io.relais.cli.client;

import com.hivemq.client.mqtt.MqttClientSslConfig;
import io.relais.formats.tls.HostNames;
import io.relais.formats.tls.Identity;
import io.relais.formats.tls.Pem;
import io.relais.formats.tls.TlsFile;
import io.relais.formats.tls.Trust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The TLS options: the trusted CAs and the client certificate.
///
/// Owner: the main thread.
///
/// The library's builders are mutable, so their return values can be ignored.
@SuppressWarnings("CheckReturnValue")
final class TlsOptions {
  @Option(names = "--tls", description = "Use TLS and trust the CAs in Java's trust store.")
  boolean enabled;

  @Option(names = "--tls-use-os-certs", description = "Same as --tls.")
  boolean systemAuthorities;

  @Option(
      names = "--cafile",
      paramLabel = "FILE",
      description = "Use TLS and trust the CA certificates in this file.")
  @Nullable Path cafile;

  @Option(
      names = "--capath",
      paramLabel = "DIR",
      description = "Use TLS and trust the CA certificates in this directory (*.crt and *.pem).")
  @Nullable Path capath;

  @Option(names = "--cert", paramLabel = "FILE", description = "Certificate of this client.")
  @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Private key of this client.")
  @Nullable Path key;

  @Option(
      names = "--insecure",
      description = "Do not check the host name in the certificate. For tests only.")
  boolean insecure;

  @Option(
      names = "--tls-version",
      paramLabel = "VERSION",
      description = "TLS version: tlsv1.2 or tlsv1.3 (default: both).")
  @Nullable String version;

  boolean isEnabled(@Nullable Integer port) {
    return enabled
        || systemAuthorities
        || cafile != null
        || capath != null
        || certificate != null
        || (port != null && port == 8883);
  }

  void check(ConnectOptions options) {
    if ((certificate == null) != (key == null)) {
      throw options.usageError("A client certificate needs both --cert and --key.");
    }
    if (version != null && !version.equals("tlsv1.2") && !version.equals("tlsv1.3")) {
      throw options.usageError("--tls-version must be tlsv1.2 or tlsv1.3, not '" + version + "'.");
    }
  }

  /// @throws MqttClientException if a file cannot be used. The message names the file
  MqttClientSslConfig config(String host) {
    var config = MqttClientSslConfig.builder();
    try {
      if (cafile != null || capath != null) {
        config.trustManagerFactory(Trust.factory(caCertificates()));
      }
      if (certificate != null && key != null) {
        config.keyManagerFactory(
            Identity.of(TlsFile.read(certificate), TlsFile.read(key), null).keyManagers("client"));
      }
    } catch (IOException e) {
      throw MqttClientException.general("Cannot use " + e.getMessage() + ".");
    }
    if (version != null) {
      config.protocols(List.of(version.replace("tlsv", "TLSv")));
    }
    if (insecure) {
      config.hostnameVerifier((_, _) -> true);
    } else if (HostNames.isUnusual(host)) {
      config.hostnameVerifier((_, session) -> isFor(session, host));
    }
    return config.build();
  }

  private static boolean isFor(SSLSession session, String host) {
    try {
      return HostNames.isFor((X509Certificate) session.getPeerCertificates()[0], host);
    } catch (SSLPeerUnverifiedException _) {
      return false;
    }
  }

  private List<X509Certificate> caCertificates() throws IOException {
    var all = new ArrayList<X509Certificate>();
    if (cafile != null) {
      all.addAll(Pem.certificates(TlsFile.read(cafile)));
    }
    if (capath != null) {
      if (!Files.isDirectory(capath)) {
        throw MqttClientException.general("--capath " + capath + " is not a directory.");
      }
      try (var files = Files.newDirectoryStream(capath, "*.{crt,pem}")) {
        for (Path file : files) {
          all.addAll(Pem.certificates(TlsFile.read(file)));
        }
      }
      if (all.isEmpty()) {
        throw MqttClientException.general(
            "--capath " + capath + " contains no *.crt or *.pem files.");
      }
    }
    return all;
  }
}
