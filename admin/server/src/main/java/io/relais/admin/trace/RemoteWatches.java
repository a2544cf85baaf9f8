package io.relais.admin.trace;

import io.relais.admin.monitor.MetricsSampler;
import io.relais.api.Overview;
import io.relais.api.TimelineEntry;
import io.relais.broker.administration.History;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.trace.Watch;
import io.relais.runtime.problem.ApiException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Records a client's packets on this node while an operator views them live through another node.
/// The other node fetches the recorded packets several times per second. Its first fetch starts the
/// recording, and the recording ends when the fetches stop.
///
/// Owner: guarded by this object's lock. Limits: [#WATCHES_MAX] recordings, and about
/// [#BATCH_BYTES] bytes per response.
public final class RemoteWatches implements MetricsSampler.Watcher {
  private static final int WATCHES_MAX = 40;
  private static final int BATCH_BYTES = 1 << 20;
  private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Another node's request for the packets and events of a client that were recorded since its
  /// last request.
  ///
  /// @param stream identifies one operator's live view, because several operators can watch the
  ///   same client at once
  public record Fetch(UUID stream, String clientId, int payloadBytes) {}

  /// @param dropped the number of recorded packets and events that were dropped since the last
  ///   fetch
  public record Batch(List<TimelineEntry> entries, long dropped) {}

  private static final class Watched {
    final WaitingEntries waiting = new WaitingEntries();
    final Watch watch;
    long fetchedNanos;
    long dropped;

    Watched(Fetch fetch) {
      watch = Watch.client(fetch.clientId, fetch.payloadBytes, waiting);
    }
  }

  private final History history;
  private final String node;
  private final Map<Fetch, Watched> all = new HashMap<>();

  public RemoteWatches(History history, String node) {
    this.history = history;
    this.node = node;
  }

  public Batch fetch(Fetch fetch) throws InterruptedException {
    CompletableFuture<?> started = CompletableFuture.completedFuture(true);
    Batch batch;
    synchronized (this) {
      Watched watched = all.get(fetch);
      if (watched == null) {
        if (all.size() >= WATCHES_MAX) {
          throw ApiException.unavailable(WATCHES_MAX + " timelines are already being followed");
        }
        watched = new Watched(fetch);
        all.put(fetch, watched);
        started = history.watch(watched.watch);
      }
      batch = take(watched);
    }
    var unused = BrokerAnswers.await(started);
    return batch;
  }

  private Batch take(Watched watched) throws InterruptedException {
    watched.fetchedNanos = System.nanoTime();
    List<TimelineEntry> entries = new ArrayList<>();
    for (int bytes = 0; bytes < BATCH_BYTES; ) {
      var entry = watched.waiting.next(0);
      if (entry == null) {
        break;
      }
      bytes += WaitingEntries.size(entry);
      entries.add(WaitingEntries.toApi(entry, watched.watch.payloadBytesMax(), node));
    }
    long before = watched.dropped;
    watched.dropped = watched.waiting.dropped();
    return new Batch(entries, watched.dropped - before);
  }

  @Override
  public synchronized void onSample(Overview now) {
    for (Iterator<Watched> iterator = all.values().iterator(); iterator.hasNext(); ) {
      Watched watched = iterator.next();
      if (System.nanoTime() - watched.fetchedNanos > UNUSED_NANOS) {
        iterator.remove();
        var unused = history.unwatch(watched.watch);
      }
    }
  }
}
