package io.relais.broker.administration;

import io.relais.broker.access.Client;
import io.relais.broker.device.Traffic;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionConnection;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.view.ClientQuery;
import io.relais.broker.view.ClientState;
import io.relais.broker.view.InFlight;
import io.relais.broker.view.Page;
import io.relais.cluster.Store;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.KeptSession;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Lets operators inspect and manage clients and their sessions, including offline clients with a
/// stored session.
///
/// Owner: any thread. Limits: the caller chooses the page size.
public final class Clients {
  static final long QUEUE_PAGE_BYTES_MAX = 4 << 20;

  private final Store store;
  private final SessionRegistry sessionRegistry;
  private final AdminExecutor adminExecutor;

  Clients(Store store, SessionRegistry sessionRegistry, AdminExecutor adminExecutor) {
    this.store = store;
    this.sessionRegistry = sessionRegistry;
    this.adminExecutor = adminExecutor;
  }

  /// Returns a page of clients, sorted by ID.
  ///
  /// @param idFilter selects client IDs
  /// @param after the last ID of the previous page, or null for the first page
  public CompletableFuture<Page<ClientState>> page(
      ClientQuery query, Predicate<String> idFilter, @Nullable String after, int limit) {
    Predicate<String> all = id -> idFilter.test(id) && matches(query, sessionRegistry.get(id));
    List<String> ids = ids(all, after, limit + 1);
    List<String> pageIds = ids.subList(0, Math.min(limit, ids.size()));
    String next = ids.size() > limit ? pageIds.getLast() : null;
    // Omit clients that have connected or disconnected since their IDs were selected, and so no
    // longer match the query. The cursor for the next page is not affected.
    return states(pageIds)
        .thenApply(states -> new Page<>(states.stream().filter(query::matches).toList(), next));
  }

  /// Returns the connected clients that publish the most, in no particular order. They are selected
  /// on the caller's thread, so that no loop has to scan all of its clients.
  ///
  /// @param byBytes true to rank by bytes, false to rank by messages
  public CompletableFuture<List<ClientState>> busiest(
      ClientQuery query, Predicate<String> idFilter, boolean byBytes, int limit) {
    record Rated(String id, double rate) {}
    var top =
        new PriorityQueue<Rated>(
            Comparator.comparingDouble(Rated::rate)
                .thenComparing(Rated::id, Comparator.reverseOrder()));
    long now = store.logTimeMillis();
    for (String id : sessionRegistry.clientIds()) {
      Session session = sessionRegistry.get(id);
      if (session != null && idFilter.test(id) && matches(query, session)) {
        Traffic traffic = session.inbound().traffic();
        double rate =
            traffic == null
                ? 0
                : byBytes ? traffic.bytesPerSecond(now) : traffic.messagesPerSecond(now);
        top.add(new Rated(id, rate));
        if (top.size() > limit) {
          top.poll();
        }
      }
    }
    return states(top.stream().map(Rated::id).toList());
  }

  private static boolean matches(ClientQuery query, @Nullable Session session) {
    return session == null
        ? query.matches(false, null, null)
        : query.matches(true, session.username(), session.address());
  }

  /// @return null if the client is unknown
  public CompletableFuture<@Nullable ClientState> get(String clientId) {
    return states(List.of(clientId))
        .thenApply(states -> states.isEmpty() ? null : states.getFirst());
  }

  /// Returns client IDs in sorted order.
  ///
  /// @param after the last ID that the caller already has, or null to start at the first ID
  public List<String> ids(@Nullable String after, int limit) {
    return ids(id -> true, after, limit);
  }

  public List<String> ids(Predicate<String> idFilter, @Nullable String after, int limit) {
    var first = new PriorityQueue<String>(Comparator.reverseOrder());
    Set<String> storedIds = store.clientIds();
    gather(first, storedIds, idFilter, after, limit);
    gather(
        first,
        sessionRegistry.clientIds(),
        id -> !storedIds.contains(id) && idFilter.test(id),
        after,
        limit);
    List<String> sorted = new ArrayList<>(new HashSet<>(first));
    sorted.sort(Comparator.naturalOrder());
    return sorted;
  }

  private static void gather(
      PriorityQueue<String> first,
      Collection<String> ids,
      Predicate<String> idFilter,
      @Nullable String after,
      int limit) {
    for (String id : ids) {
      boolean isAfter = after == null || id.compareTo(after) > 0;
      String last = first.size() < limit ? null : first.peek();
      if (isAfter && (last == null || id.compareTo(last) < 0) && idFilter.test(id)) {
        first.add(id);
        if (first.size() > limit) {
          first.poll();
        }
      }
    }
  }

  private CompletableFuture<List<ClientState>> states(List<String> ids) {
    CompletableFuture<Map<String, ClientState>> connected =
        adminExecutor.querySessions(ids, Session::state);
    return connected.thenCombine(
        adminExecutor.keptSessions(ids),
        (online, stored) -> {
          List<ClientState> states = new ArrayList<>(ids.size());
          for (String id : ids) {
            ClientState live = online.get(id);
            KeptSession session = stored.get(id);
            if (live != null) {
              states.add(session == null ? live : withQueue(live, session));
            } else if (session != null) {
              states.add(fromStoredSession(session));
            }
          }
          return states;
        });
  }

  private static ClientState withQueue(ClientState live, KeptSession session) {
    long waiting = session.queuedMessages() - (long) live.inFlightMessages();
    return live.withQueued(live.queuedMessages() + Math.max(0, waiting));
  }

  /// Returns the state of a client from its stored session alone. The client is offline, or
  /// connected to another node, which has more details.
  private static ClientState fromStoredSession(KeptSession session) {
    return new ClientState(
        session.clientId(),
        null,
        null,
        null,
        session.owner(),
        null,
        0,
        0,
        session.persistent(),
        session.expirySeconds(),
        session.subscriptions().size(),
        session.queuedMessages(),
        0,
        0,
        0);
  }

  /// Returns the node to which a client is connected, or null if the client is offline or unknown.
  public @Nullable String nodeOf(String clientId) {
    return sessionRegistry.nodeOf(clientId);
  }

  /// @return empty unless the client is connected to this node
  public CompletableFuture<Optional<Client>> connected(String clientId) {
    return adminExecutor
        .querySessions(List.of(clientId), Session::client)
        .thenApply(found -> Optional.ofNullable(found.get(clientId)));
  }

  public int connectedCount() {
    return sessionRegistry.size();
  }

  /// Closes a client's connection.
  ///
  /// @param endSession whether to end its session too
  /// @return whether there was anything to close or end
  public CompletableFuture<Boolean> disconnect(String clientId, boolean endSession) {
    CompletableFuture<Boolean> closed =
        close(clientId, (life, onClosed) -> life.end(ReasonCode.ADMINISTRATIVE_ACTION, onClosed));
    if (!endSession) {
      return closed;
    }
    return closed.thenCompose(
        was ->
            adminExecutor
                .submit(new Command.EndSession(clientId))
                .thenApply(outcome -> was || outcome.equals(new Outcome.Found(true))));
  }

  /// Closes a client's connection without a DISCONNECT, as a network failure would. The client's
  /// will is published.
  ///
  /// @return whether the client was connected to this node
  public CompletableFuture<Boolean> drop(String clientId) {
    return close(clientId, SessionConnection.Termination::drop);
  }

  private CompletableFuture<Boolean> close(
      String clientId, BiConsumer<SessionConnection.Termination, Runnable> closeAction) {
    Session session = sessionRegistry.get(clientId);
    if (session == null) {
      return CompletableFuture.completedFuture(false);
    }
    var closed = new CompletableFuture<Boolean>();
    session
        .loop()
        .eventLoop()
        .execute(
            () -> closeAction.accept(session.connection().life(), () -> closed.complete(true)));
    return closed;
  }

  /// Returns a page of stored sessions, sorted by client ID.
  ///
  /// @param connected true for connected clients only, false for offline clients only, or null for
  ///   both
  /// @param idFilter selects client IDs
  /// @param after the last ID of the previous page, or null for the first page
  public CompletableFuture<Page<KeptSession>> keptSessions(
      @Nullable Boolean connected, Predicate<String> idFilter, @Nullable String after, int limit) {
    Predicate<String> all =
        id ->
            store.hasSession(id)
                // Skip clean sessions. A cluster stores them too, to record which node the client
                // is connected to.
                && (!store.isShared() || store.isPersistent(id))
                && idFilter.test(id)
                && (connected == null || connected == (nodeOf(id) != null));
    List<String> ids = ids(all, after, limit + 1);
    List<String> pageIds = ids.subList(0, Math.min(limit, ids.size()));
    String next = ids.size() > limit ? pageIds.getLast() : null;
    return adminExecutor
        .keptSessions(pageIds)
        .thenApply(
            stored ->
                new Page<>(
                    pageIds.stream().filter(stored::containsKey).map(stored::get).toList(), next));
  }

  /// Returns the stored sessions of these clients, keyed by client ID. Clients without a stored
  /// session are omitted.
  public CompletableFuture<Map<String, KeptSession>> keptSessions(List<String> clientIds) {
    return adminExecutor.keptSessions(clientIds);
  }

  /// Returns the messages in a persistent session's queue that the client has not yet received or
  /// acknowledged, in order.
  public CompletableFuture<List<QueueEntry>> queue(String clientId, long from, int limit) {
    return adminExecutor.queryState(
        state -> state.readQueue(clientId, from, limit, QUEUE_PAGE_BYTES_MAX));
  }

  /// Returns the messages that a client has received but not acknowledged, oldest first.
  ///
  /// @return a future that completes with null if the client is not connected
  public CompletableFuture<@Nullable List<InFlight>> inFlight(String clientId) {
    return adminExecutor
        .querySessions(List.of(clientId), session -> session.outbound().flow().inFlight(65_535))
        .thenApply(found -> found.get(clientId));
  }

  /// Returns entries of a persistent session's queue, keyed by sequence number.
  public CompletableFuture<Map<Long, QueueEntry>> queueEntries(
      String clientId, List<Long> sequences) {
    return adminExecutor.queryState(
        state -> {
          Map<Long, QueueEntry> found = new HashMap<>();
          long next = Long.MIN_VALUE;
          for (long sequence : sequences) {
            if (sequence >= next && !found.containsKey(sequence)) {
              for (QueueEntry entry : state.readQueue(clientId, sequence, 64, 1 << 20)) {
                found.put(entry.sequence(), entry);
                next = entry.sequence() + 1;
              }
            }
          }
          return found;
        });
  }
}
