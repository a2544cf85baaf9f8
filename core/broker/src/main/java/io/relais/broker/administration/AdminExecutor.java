package io.relais.broker.administration;

import io.relais.broker.connection.LoopParts;
import io.relais.broker.loop.Loop;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.storage.Command;
import io.relais.storage.KeptSession;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/// Runs administrative requests on the applier or on the sessions' loops. The futures complete on
/// this executor's thread or on a loop, so their callbacks must not block.
///
/// Owner: the broker. Any thread may submit requests.
public final class AdminExecutor implements AutoCloseable {
  private final SessionRegistry sessionRegistry;
  private final List<LoopParts> loops;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("relais-admin-requests").factory());
  private final Lane lane; // used only on this executor's thread

  public AdminExecutor(Store store, SessionRegistry sessionRegistry, List<LoopParts> loops) {
    this.sessionRegistry = sessionRegistry;
    this.loops = loops;
    this.lane = store.lane(this::execute);
  }

  private void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      // The executor has shut down. A caller that is still waiting for a result will notice when
      // the shutdown closes the caller's connection.
      throw new IllegalStateException("The broker is stopping", e);
    }
  }

  public CompletableFuture<Outcome> submit(Command command) {
    var result = new CompletableFuture<Outcome>();
    execute(
        () -> {
          lane.submit(command, result::complete);
          lane.flush();
        });
    return result;
  }

  /// Runs a query on the store's data. In a cluster, the result may not reflect commands that are
  /// still pending.
  public <T> CompletableFuture<T> queryState(Function<KeptState, T> query) {
    var result = new CompletableFuture<T>();
    execute(
        () -> {
          lane.lookNow(query, result::complete);
          lane.flush();
        });
    return result;
  }

  /// Returns the stored sessions of these clients, keyed by client ID. Clients without a stored
  /// session are omitted.
  public CompletableFuture<Map<String, KeptSession>> keptSessions(List<String> clientIds) {
    return queryState(
        state -> {
          Map<String, KeptSession> found = new HashMap<>();
          for (String id : clientIds) {
            KeptSession session = state.keptSession(id);
            if (session != null) {
              found.put(id, session);
            }
          }
          return found;
        });
  }

  /// Queries the sessions of these clients, each on its loop. Disconnected clients are omitted.
  public <T> CompletableFuture<Map<String, T>> querySessions(
      List<String> clientIds, Function<Session, T> query) {
    Map<Loop, List<Session>> byLoop = new HashMap<>();
    for (String id : clientIds) {
      Session session = sessionRegistry.get(id);
      if (session != null) {
        byLoop.computeIfAbsent(session.loop(), absent -> new ArrayList<>()).add(session);
      }
    }
    CompletableFuture<Map<String, T>> all = CompletableFuture.completedFuture(new HashMap<>());
    for (Map.Entry<Loop, List<Session>> entry : byLoop.entrySet()) {
      CompletableFuture<Map<String, T>> ofLoop =
          CompletableFuture.supplyAsync(
              () -> {
                Map<String, T> results = new HashMap<>();
                for (Session session : entry.getValue()) {
                  if (session.isOpen()) {
                    results.put(session.clientId(), query.apply(session));
                  }
                }
                return results;
              },
              entry.getKey().eventLoop());
      all =
          all.thenCombine(
              ofLoop,
              (before, more) -> {
                Map<String, T> sum = new HashMap<>(before);
                sum.putAll(more);
                return sum;
              });
    }
    return all;
  }

  /// Runs a query on every loop and concatenates the results.
  public <T> CompletableFuture<List<T>> queryLoops(Function<LoopParts, List<T>> query) {
    CompletableFuture<List<T>> all = CompletableFuture.completedFuture(List.of());
    for (LoopParts parts : loops) {
      all =
          all.thenCombine(
              CompletableFuture.supplyAsync(() -> query.apply(parts), parts.loop().eventLoop()),
              (before, more) -> {
                List<T> sum = new ArrayList<>(before);
                sum.addAll(more);
                return sum;
              });
    }
    return all;
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
