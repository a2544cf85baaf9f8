package io.relais.admin.monitor;

import io.relais.api.Listener;
import io.relais.broker.listener.ServerTls;
import io.relais.cluster.ClusterControl;
import io.relais.node.Node;
import io.relais.node.feature.Meters;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The metrics of a node's disk and certificates.
///
/// @param https that of the dashboard
public record MachineMeters(Node node, @Nullable ServerTls https) {
  public void measure(Meters meters) {
    if (node.data() instanceof Path data) {
      meters.gauge(
          "disk.free.bytes",
          "Free space on the disk of the data directory",
          data.toFile().getUsableSpace());
      meters.gauge(
          "disk.size.bytes",
          "Size of the disk of the data directory",
          data.toFile().getTotalSpace());
    }
    for (Listener one : node.describeListeners()) {
      if (one.certificate() != null) {
        expiry(meters, "listener " + one.name(), one.certificate().expiresAt());
      }
    }
    if (https != null) {
      expiry(meters, "admin", https.certificate().getNotAfter().toInstant());
    }
    if (node.broker().administration().store().control() instanceof ClusterControl cluster
        && cluster.certificate() instanceof X509Certificate own) {
      expiry(meters, "cluster", own.getNotAfter().toInstant());
    }
  }

  private static void expiry(Meters meters, String of, Instant at) {
    meters.gauge(
        "certificate.expiry.timestamp.seconds",
        "When the certificate of a listener, of admin or of the cluster expires",
        at.getEpochSecond(),
        "certificate",
        of);
  }
}
