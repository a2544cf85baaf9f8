package io.relais.features.alarms;

import static java.util.Objects.requireNonNull;

import io.relais.api.Items;
import io.relais.api.LongQueue;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.features.alarms.QueueCapacity.Fill;
import io.relais.features.alarms.QueueTrends.Trend;
import io.relais.protocol.SubscriptionFilter;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.runtime.Clock;
import io.relais.storage.StoredQueue;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/// The REST endpoint that lists the longest stored queues.
record LongQueueEndpoints(QueueWatch watch, Administration broker, Clock clock) {
  private static final int LISTED_MAX = 100;

  void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/queues/longest",
            Role.VIEWER,
            "List the 100 largest stored queues of sessions, bridges, shared groups and named queues")
        .givesPageOf(LongQueue.class)
        .handler(this::longest);
  }

  private Items<LongQueue> longest(Call call) {
    new FieldCheck()
        .require(call.cursor() == null, "cursor", "cannot be used, because the list has one page")
        .throwIfAny();
    int limit = Math.min(call.limit(), LISTED_MAX);
    return new Items<>(
        BrokerAnswers.await(watch.measure()).stream().limit(limit).map(this::toApi).toList(), null);
  }

  private LongQueue toApi(Trend trend) {
    Fill fill = trend.fill();
    StoredQueue queue = fill.queue();
    SubscriptionFilter filter = queue.filter();
    Duration untilFull = trend.untilFull();
    return new LongQueue(
        QueueWatch.kindOf(queue),
        filter == null ? queue.name() : requireNonNull(filter.group()),
        filter == null ? null : filter.filter(),
        fill.tenant(),
        queue.messages(),
        queue.bytes(),
        consumers(queue),
        filter != null && broker.queues().isConfigured(filter),
        trend.age().toSeconds(),
        (long) fill.fullBytes(),
        fill.isFull(),
        untilFull == null ? null : clock.instant().plus(untilFull).truncatedTo(ChronoUnit.SECONDS));
  }

  private int consumers(StoredQueue queue) {
    SubscriptionFilter filter = queue.filter();
    if (filter != null) {
      return broker.queues().consumers(filter);
    }
    return broker.clients().nodeOf(queue.name()) == null ? 0 : 1;
  }
}
