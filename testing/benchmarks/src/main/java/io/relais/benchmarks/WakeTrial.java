package io.relais.benchmarks;

import io.relais.benchmarks.Broker.Launched;
import io.relais.benchmarks.Comparison.Reading;
import io.relais.benchmarks.Comparison.Trial;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// Measures battery devices, which connect, publish one reading at QoS 1, and disconnect. With TLS,
/// they resume no session.
record WakeTrial(Bench bench, Generator generator, boolean isTls) implements Trial {
  private static final int DEVICES = 1_000;

  @Override
  public void run(Launched broker, Path directory, Consumer<Reading> readings)
      throws IOException, InterruptedException {
    Launched listening = bench.listening(broker, isTls ? Set.of(Need.TLS) : Set.of());
    try (var node = RunningBroker.start(listening, directory, Pinning.NONE, bench.children())) {
      SocketFactory sockets = isTls ? trustingBroker() : SocketFactory.getDefault();
      var _ = wake(sockets, node.port(), generator.warmSeconds());
      Duration before = Footprint.of(node).cpu();
      int count = wake(sockets, node.port(), generator.seconds());
      Duration cpu = Footprint.of(node).cpu().minus(before);
      readings.accept(Reading.cost("us CPU each", cpu.toNanos() / 1e3 / count));
    }
  }

  /// @return how many devices have published
  private static int wake(SocketFactory sockets, int port, double seconds) throws IOException {
    long endNanos = System.nanoTime() + (long) (seconds * 1e9);
    int count = 0;
    for (; System.nanoTime() - endNanos < 0; count++) {
      Socket socket = sockets.createSocket(InetAddress.getLoopbackAddress(), port);
      try (var device = new RawClient(socket, "device-" + count % DEVICES)) {
        device.publish("sensors/" + count % DEVICES, 1, false);
        device.await(RawClient.PUBACK, 1);
        if (socket instanceof SSLSocket tls) {
          tls.getSession().invalidate();
        }
      }
    }
    return count;
  }

  private SocketFactory trustingBroker() throws IOException {
    try (InputStream pem = Files.newInputStream(bench.certificate())) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      trusted.setCertificateEntry(
          "broker", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot trust the broker's certificate", e);
    }
  }
}
