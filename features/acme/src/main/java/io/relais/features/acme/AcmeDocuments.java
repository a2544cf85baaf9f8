package io.relais.features.acme;

import static io.relais.storage.ClusterFormats.FOURTH;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.node.secrets.Secrets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// The records that the nodes keep in the store about their certificates. Most are keyed by a
/// certificate ID, which is derived from the CA, the domains and the key type. The times that
/// Relais writes to these records come from the store's clock, so a wrong system clock on one node
/// does not matter.
///
/// Owner: any thread.
final class AcmeDocuments {
  final DocumentStore store;
  final Secrets secrets;
  final DocumentCollection<Issued> certificates;
  final DocumentCollection<Keys.Stored> accounts;
  final DocumentCollection<Ordering.Order> orders;
  final DocumentCollection<Renewal> renewals;

  /// Pending requests from operators to renew a certificate now, keyed by certificate ID. Each
  /// value is the number of the last renewal attempt before the request, so that the request ends
  /// only the backoff after that attempt.
  final DocumentCollection<Long> requests;

  /// The ID of the certificate that each node needs, keyed by node.
  final DocumentCollection<String> uses;

  AcmeDocuments(DocumentStore store, Secrets secrets) {
    this.store = store;
    this.secrets = secrets;
    certificates =
        secrets.collection(
            "acme-certificates",
            Issued.class,
            (issued, replacement) ->
                new Issued(
                    replacement.of(null, issued.pem()), issued.validFrom(), issued.expiresAt()));
    accounts = secrets.collection("acme-accounts", Keys.Stored.class, Keys.Stored::replace);
    orders = secrets.collection("acme-orders", Ordering.Order.class, Ordering.Order::replace);
    renewals = new DocumentCollection<>(store, "acme-renewals", Renewal.class);
    requests = new DocumentCollection<>(store, "acme-requests", Long.class);
    uses = new DocumentCollection<>(store, "acme-uses", String.class);
  }

  static String idOf(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString();
  }

  Instant now() {
    return Instant.ofEpochMilli(store.logTimeMillis());
  }

  /// Converts a time on the store's clock to wall-clock time, for display.
  Instant toCalendarTime(Instant logTime) {
    return store.toInstant(logTime.toEpochMilli());
  }

  /// Deletes the stored records of certificates that no node uses. Otherwise, reverting to old
  /// settings could bring back a private key that was replaced after a leak.
  void dropUnused(Set<String> otherNodes) {
    if (!store.hasFormat(FOURTH)) {
      return; // delete nothing: a 1.0.0 node does not record which certificate it uses
    }
    uses.dropAll(
        uses.ids().stream()
            .filter(node -> !node.equals(store.node()) && !otherNodes.contains(node))
            .toList());
    for (DocumentCollection<?> collection : List.of(certificates, orders, renewals, requests)) {
      collection.dropAll(
          collection.ids().stream().filter(id -> !uses.all().containsValue(id)).toList());
    }
  }
}
