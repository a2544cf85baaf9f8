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

/// The metrics for a node's disk and certificates.
///
/// @param https the TLS configuration of the admin listener, or null if it does not use TLS
public record MachineMeters(Node node, @Nullable ServerTls https) {
  public void measure(Meters meters) {
    Path data = node.data();
    if (data != null) {
      meters.gauge(
          "disk.free.bytes",
          "Free space on the disk that holds the data directory",
          data.toFile().getUsableSpace());
      meters.gauge(
          "disk.size.bytes",
          "Size of the disk that holds the data directory",
          data.toFile().getTotalSpace());
    }
    for (Listener listener : node.describeListeners()) {
      if (listener.certificate() != null) {
        expiry(meters, "listener " + listener.name(), listener.certificate().expiresAt());
      }
    }
    if (https != null) {
      expiry(meters, "admin", https.certificate().getNotAfter().toInstant());
    }
    ClusterControl cluster = node.broker().administration().store().control();
    X509Certificate clusterCertificate = cluster == null ? null : cluster.certificate();
    if (clusterCertificate != null) {
      expiry(meters, "cluster", clusterCertificate.getNotAfter().toInstant());
    }
  }

  private static void expiry(Meters meters, String of, Instant at) {
    meters.gauge(
        "certificate.expiry.timestamp.seconds",
        "Expiry time of a listener, admin or cluster certificate",
        at.getEpochSecond(),
        "certificate",
        of);
  }
}
