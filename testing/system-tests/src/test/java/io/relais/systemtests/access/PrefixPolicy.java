package io.relais.systemtests.access;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// A policy that decides by the prefix of a topic, filter or client ID. `denied` is denied. `later`
/// is decided on another thread, once the test has given its verdict. `unseen` may be published and
/// subscribed to, but is never delivered. `bobs` is allowed only for the user bob. Everything else
/// is allowed.
///
/// Owner: any thread.
final class PrefixPolicy implements Policy {
  static final String DENIED = "denied";
  static final String LATER = "later";
  static final String UNSEEN = "unseen";
  static final String BOBS = "bobs";

  private final Map<String, CompletableFuture<Verdict>> verdicts = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Boolean>> requests = new ConcurrentHashMap<>();

  /// Sets the verdict for all past and future requests about this topic, filter or client ID.
  void setVerdict(String subject, Verdict verdict) {
    verdict(subject).complete(verdict);
  }

  /// Returns a future that completes when the broker has requested a verdict on this topic, filter
  /// or client ID, which means that the broker is or was waiting for it.
  CompletableFuture<Boolean> requested(String subject) {
    return requests.computeIfAbsent(subject, _ -> new CompletableFuture<>());
  }

  private CompletableFuture<Verdict> verdict(String subject) {
    return verdicts.computeIfAbsent(subject, _ -> new CompletableFuture<>());
  }

  private Verdict decide(Client client, String subject, Consumer<Verdict> later) {
    if (subject.startsWith(DENIED)) {
      return Verdict.DENY;
    }
    if (subject.startsWith(BOBS) && !"bob".equals(client.username())) {
      return Verdict.DENY;
    }
    if (subject.startsWith(LATER)) {
      var _ = verdict(subject).thenAcceptAsync(later);
      requested(subject).complete(true);
      return Verdict.LATER;
    }
    return Verdict.ALLOW;
  }

  @Override
  public Verdict mayConnect(Client client, Consumer<Verdict> later) {
    return decide(client, client.clientId(), later);
  }

  @Override
  public Verdict mayPublish(
      Client client, String topic, int qos, boolean retain, Consumer<Verdict> later) {
    return decide(client, topic, later);
  }

  @Override
  public Verdict maySubscribe(Client client, String filter, int qos, Consumer<Verdict> later) {
    return decide(client, filter, later);
  }

  @Override
  public boolean checksDelivery(Client client, String filter) {
    return true;
  }

  @Override
  public boolean mayReceive(Client client, String topic) {
    return !topic.startsWith(UNSEEN);
  }
}
