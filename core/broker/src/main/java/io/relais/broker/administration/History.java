package io.relais.broker.administration;

import io.relais.broker.connection.LoopParts;
import io.relais.broker.count.Drop;
import io.relais.broker.count.Drops;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.routing.WatchedTopics;
import io.relais.broker.trace.MessageTrace;
import io.relais.broker.trace.Timeline;
import io.relais.broker.trace.TimelineEntry;
import io.relais.broker.trace.Watch;
import io.relais.broker.trace.Watches;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// The history of client activity and of what happened to messages. The broker remembers recent
/// events, and can record new events on request.
///
/// Owner: any thread.
public final class History {
  private final SubscriptionTree tree;
  private final Watches watches;
  private final Drops drops;
  private final List<LoopParts> loops;
  private final AdminExecutor adminExecutor;

  History(
      SubscriptionTree tree,
      Watches watches,
      Drops drops,
      List<LoopParts> loops,
      AdminExecutor adminExecutor) {
    this.tree = tree;
    this.watches = watches;
    this.drops = drops;
    this.loops = loops;
    this.adminExecutor = adminExecutor;
  }

  /// The recent packets and events of a client, oldest first.
  public CompletableFuture<List<TimelineEntry>> timeline(String clientId) {
    String remembered = Timeline.shortened(clientId);
    return adminExecutor
        .queryLoops(loop -> loop.timeline().entries(entry -> entry.clientId().equals(remembered)))
        .thenApply(
            entries ->
                entries.stream()
                    .sorted(
                        Comparator.comparingLong(TimelineEntry::micros)
                            .thenComparingInt(TimelineEntry::loop))
                    .toList());
  }

  /// Recent messages and what happened to them, newest first.
  public CompletableFuture<List<MessageTrace>> traces(Predicate<MessageTrace> filter, int limit) {
    return adminExecutor
        .queryLoops(loop -> loop.traces().newest(filter, limit))
        .thenApply(
            traces ->
                traces.stream()
                    .sorted(
                        Comparator.comparingLong(MessageTrace::micros)
                            .thenComparingInt(MessageTrace::loop)
                            .reversed())
                    .limit(limit)
                    .toList());
  }

  /// A sample of dropped messages for each reason, newest first.
  public List<Drop> drops() {
    return drops.recent();
  }

  /// Counts the messages that are dropped for a client from now on, until [#stopCountingDrops] is
  /// called. This includes the messages that other nodes' clients push out of its stored queue.
  public LongSupplier startCountingDrops(String clientId) {
    return drops.startCounting(clientId);
  }

  public void stopCountingDrops(String clientId) {
    drops.stopCounting(clientId);
  }

  /// Starts to record the client packets or messages that the [Watch] selects, until [#unwatch] is
  /// called. Clients that are already connected are recorded too.
  ///
  /// @return a future that completes when all loops have started recording
  public CompletableFuture<Void> watch(Watch watch) {
    if (watch.filter() != null) {
      tree.add(watch.filter(), new WatchedTopics(watch));
      return CompletableFuture.completedFuture(null);
    }
    watches.add(watch);
    return refreshWatches();
  }

  public CompletableFuture<Void> unwatch(Watch watch) {
    if (watch.filter() != null) {
      tree.remove(watch.filter(), watch);
      return CompletableFuture.completedFuture(null);
    }
    watches.remove(watch);
    return refreshWatches();
  }

  private CompletableFuture<Void> refreshWatches() {
    return CompletableFuture.allOf(
        loops.stream()
            .map(
                loop ->
                    CompletableFuture.runAsync(
                        () ->
                            loop.connections()
                                .forEach(connection -> connection.trace().refreshWatches()),
                        loop.loop().eventLoop()))
            .toArray(CompletableFuture[]::new));
  }
}
