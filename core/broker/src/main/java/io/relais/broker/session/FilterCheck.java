package io.relais.broker.session;

import io.relais.broker.access.Client;
import io.relais.broker.access.LivePolicy;
import io.relais.broker.access.Rules;
import io.relais.broker.outbound.ReplayStart;
import io.relais.broker.rewrite.LiveRewrites;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.settings.BrokerSettings;
import io.relais.cluster.Store;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.storage.ClusterFormats;
import io.relais.storage.StreamState;

/// Rewrites and checks a filter that a client requests. These checks need no session, so they serve
/// both a real SUBSCRIBE and the API that explains what a SUBSCRIBE would do. Whether the access
/// rules allow the filter is checked afterwards.
///
/// Owner: any thread.
public final class FilterCheck {
  // The maximum length of a `$queue` filter. The filter must fit in the URL of the API request that
  // deletes the queue.
  private static final int QUEUE_CHARS_MAX = 512;

  /// The refusal for `$queue` and `$replay` subscriptions until the cluster's upgrade has been
  /// finalized. Until then, the cluster may contain older nodes, which would store such filters as
  /// ordinary topic filters.
  private static final Refused NOT_FINALIZED =
      new Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, Store.NOT_FINALIZED);

  public sealed interface Result {}

  /// @param filter the filter after rewriting
  /// @param qos the QoS that the broker grants
  public record Passed(SubscriptionFilter filter, int qos) implements Result {}

  public record Refused(ReasonCode reason, String why) implements Result {}

  private final BrokerSettings settings;
  private final LiveRewrites rewrites;
  private final LivePolicy policy;
  private final Store store;
  private final ConfiguredQueues configuredQueues;

  public FilterCheck(
      BrokerSettings settings,
      LiveRewrites rewrites,
      LivePolicy policy,
      Store store,
      ConfiguredQueues configuredQueues) {
    this.settings = settings;
    this.rewrites = rewrites;
    this.policy = policy;
    this.store = store;
    this.configuredQueues = configuredQueues;
  }

  public Result of(Client client, SubscriptionFilter requested, int qos, boolean noLocal) {
    SubscriptionFilter filter = requested;
    switch (rewrites.now().ofFilter(requested, client)) {
      case Rewrites.Outcome.Same() -> {}
      case Rewrites.Outcome.Other(String other, int unused) ->
          filter = Rewrites.with(requested, other);
      case Rewrites.Outcome.Refused(String reason, int unused) -> {
        return invalid(reason);
      }
    }
    int levels = Topics.levels(filter.filter());
    if (levels > settings.limits().topicLevels()) {
      return invalid(
          "the filter has %d levels, the limit is %d (limits.topic-levels)"
              .formatted(levels, settings.limits().topicLevels()));
    }
    if (requested.isIncomplete() || filter.isIncomplete()) {
      return invalid("expected $queue/<name>/<filter> or $replay/<from>/<filter>");
    }
    if (filter.group() != null && Topics.problemWithFilter(filter.text()) != null) {
      return invalid("the rewritten filter is too long");
    }
    SubscriptionFilter resolved = configuredQueues.resolve(requested, filter);
    if (resolved.kind() != filter.kind() && store.format() < ClusterFormats.SEVENTH) {
      return NOT_FINALIZED; // older nodes would treat the other consumers as an ordinary group
    }
    var passed = new Passed(resolved, Math.min(qos, settings.mqtt().maxQos())); // [MQTT-3.2.2-10]
    boolean isFinalized = store.format() >= ClusterFormats.SECOND;
    return switch (resolved.kind()) {
      case PLAIN, SHARED, EXCLUSIVE -> passed;
      case QUEUE ->
          isFinalized
              ? checkQueue(client, passed, noLocal, !filter.equals(requested))
              : NOT_FINALIZED;
      case REPLAY -> isFinalized ? checkReplay(passed) : NOT_FINALIZED;
    };
  }

  private Result checkQueue(Client client, Passed passed, boolean noLocal, boolean isRewritten) {
    SubscriptionFilter filter = passed.filter();
    if (filter.text().length() > QUEUE_CHARS_MAX) {
      return invalid("a $queue filter can have at most " + QUEUE_CHARS_MAX + " characters");
    }
    SubscriptionFilter configured = configuredQueues.withNameOf(filter);
    if (configured != null
        && !configured.equals(filter)
        // a rewritten filter may differ from the configured one, because each tenant may have its
        // own queue with this name
        && !isRewritten
        && !store.durable().hasQueue(filter)) {
      return invalid(
          "this queue is configured with another filter; subscribe to %s, or choose another name"
              .formatted(configured.text()));
    }
    if (passed.qos() == 0 || noLocal) {
      return new Refused(
          ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
          "subscribe to a queue with QoS 1 or 2, and without No Local");
    }
    // A queue keeps every message for any consumer, and so can block all topics of its filter.
    boolean isCollecting = store.durable().hasQueue(filter) && !store.durable().isPaused(filter);
    Rules rules = isCollecting ? null : policy.rules(client);
    if (rules != null && rules.deniesPartOf(client, filter.filter())) {
      return new Refused(
          ReasonCode.NOT_AUTHORIZED,
          "only a client that may read all topics of the filter can create this queue; use a"
              + " narrower filter, or add the queue to 'queues' in the configuration");
    }
    return passed;
  }

  private Result checkReplay(Passed passed) {
    StreamState stream = ReplayStart.stream(store.replayStreams(), passed.filter());
    if (stream == null) {
      return invalid(
          "no stream covers all topics of this filter; add one to 'streams' in the configuration");
    }
    if (ReplayStart.position(stream, passed.filter(), System.currentTimeMillis()) == null) {
      return invalid(
          "a replay begins at an age like 10m, a time like 2027-01-31T12:00:00Z, or an offset");
    }
    return passed;
  }

  private static Refused invalid(String reason) {
    return new Refused(ReasonCode.TOPIC_FILTER_INVALID, reason);
  }
}
