package io.relais.systemtests.access;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// A policy that allows or denies by the prefix of a topic, filter or client ID. The prefix
/// `denied` is denied. The prefix `later` is decided on another thread, once the test has called
/// [#setVerdict]. Topics that start with `unseen` may be published and subscribed to, but their
/// messages are never delivered. The prefix `bobs` is allowed only for the user bob. Everything
/// else is allowed.
///
/// Owner: any thread.
final class PrefixPolicy implements Policy {
  static final String DENIED = "denied";
  static final String LATER = "later";
  static final String UNSEEN = "unseen";
  static final String BOBS = "bobs";

  private final Map<String, CompletableFuture<Verdict>> verdicts = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<Boolean>> requests = new ConcurrentHashMap<>();

  /// Allows or denies all waiting and future requests about `subject`, which is a topic, filter or
  /// client ID that starts with `later`.
  void setVerdict(String subject, Verdict verdict) {
    verdict(subject).complete(verdict);
  }

  /// Returns a future that completes once the broker has asked this policy about `subject`, which
  /// is a topic, filter or client ID that starts with `later`. The broker then waits until the test
  /// calls [#setVerdict], unless the test has already done so.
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
