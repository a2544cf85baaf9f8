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

/// What the nodes store about their certificates. Most is under the ID of a certificate, which
/// stands for its authority, domains and key type. Its times are those of the log, so the clock of
/// a single node does not matter.
///
/// Owner: any thread.
final class AcmeDocuments {
  final DocumentStore store;
  final Secrets secrets;
  final DocumentCollection<Issued> certificates;
  final DocumentCollection<Keys.Stored> accounts;
  final DocumentCollection<Ordering.Order> orders;
  final DocumentCollection<Renewal> renewals;

  /// For "renew now": the number of the last attempt before it.
  final DocumentCollection<Long> requests;

  /// The ID of the certificate that each node wants, by node.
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

  /// Converts a stored time for users.
  Instant toCalendarTime(Instant logTime) {
    return store.toInstant(logTime.toEpochMilli());
  }

  /// A key that was replaced after a leak must not come back with the old settings.
  void dropUnused(Set<String> otherNodes) {
    if (!store.hasFormat(FOURTH)) {
      return; // a node of 1.0.0 does not say what it uses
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
