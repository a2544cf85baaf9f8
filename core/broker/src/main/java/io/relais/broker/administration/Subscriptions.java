package io.relais.broker.administration;

import io.relais.broker.loop.Loop;
import io.relais.broker.outbound.Outbound;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.SharedGroup;
import io.relais.broker.routing.SubscriptionList;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.view.ClientSubscriptions;
import io.relais.broker.view.FilterState;
import io.relais.broker.view.Page;
import io.relais.broker.view.Recipients;
import io.relais.broker.view.SubscriptionState;
import io.relais.cluster.Store;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.runtime.Threads;
import io.relais.storage.Command;
import io.relais.storage.KeptSession;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lets operators query subscriptions by client, by filter, or by the topic of a message. Includes
/// the subscriptions of offline clients.
///
/// Owner: any thread. Limits: the caller chooses the page size.
public final class Subscriptions {
  private static final int CLIENTS_AT_ONCE = 5_000;
  private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final Executor RETRY_DELAY_EXECUTOR =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

  private final Store store;
  private final SessionRegistry sessionRegistry;
  private final SubscriptionTree tree;
  private final List<Distributor> distributors;
  private final AdminExecutor adminExecutor;
  private final Clients clients;

  Subscriptions(
      Store store,
      SessionRegistry sessionRegistry,
      SubscriptionTree tree,
      List<Distributor> distributors,
      AdminExecutor adminExecutor,
      Clients clients) {
    this.store = store;
    this.sessionRegistry = sessionRegistry;
    this.tree = tree;
    this.distributors = distributors;
    this.adminExecutor = adminExecutor;
    this.clients = clients;
  }

  // ---- by client

  /// Returns a page of subscriptions, sorted by client ID and then by filter.
  ///
  /// @param idFilter selects client IDs
  /// @param afterClient the client of the last subscription on the previous page, or null for the
  ///   first page
  /// @param afterFilter the filter of that subscription as the client wrote it, or null if the
  ///   previous page included all of that client's subscriptions
  public CompletableFuture<List<SubscriptionState>> list(
      Predicate<String> idFilter,
      @Nullable String afterClient,
      @Nullable String afterFilter,
      int limit) {
    return list(idFilter, afterClient, afterFilter, limit, limit);
  }

  /// Reads further batches of clients until the page is full, because some clients have no
  /// subscriptions.
  private CompletableFuture<List<SubscriptionState>> list(
      Predicate<String> idFilter,
      @Nullable String afterClient,
      @Nullable String afterFilter,
      int limit,
      int clientsAtOnce) {
    List<String> ids = clients.ids(idFilter, afterClient, clientsAtOnce);
    boolean isLastBatch = ids.size() < clientsAtOnce;
    if (afterClient != null && afterFilter != null && idFilter.test(afterClient)) {
      ids.addFirst(afterClient); // the last client of the previous page may have more subscriptions
    }
    return listOf(ids, afterClient, afterFilter, limit)
        .thenComposeAsync(
            found ->
                isLastBatch || found.size() == limit
                    ? CompletableFuture.completedFuture(found)
                    : list(idFilter, ids.getLast(), null, limit - found.size(), CLIENTS_AT_ONCE)
                        .thenApply(more -> Stream.concat(found.stream(), more.stream()).toList()),
            // continue on a virtual thread, because finding the next batch scans all client IDs,
            // which would block the event loop
            Threads.light()::start);
  }

  private CompletableFuture<List<SubscriptionState>> listOf(
      List<String> ids, @Nullable String afterClient, @Nullable String afterFilter, int limit) {
    CompletableFuture<Map<String, List<StoredSubscription>>> connected =
        adminExecutor.querySessions(ids, session -> session.subscriptions().all());
    return connected.thenCombine(
        adminExecutor.keptSessions(ids),
        (online, stored) -> {
          List<SubscriptionState> found = new ArrayList<>();
          for (String id : ids) {
            List<StoredSubscription> subscriptions = online.get(id);
            if (subscriptions == null) {
              KeptSession session = stored.get(id);
              subscriptions = session == null ? List.of() : session.subscriptions();
            }
            subscriptions.stream()
                .filter(
                    subscription ->
                        !id.equals(afterClient)
                            || afterFilter == null
                            || subscription.filter().text().compareTo(afterFilter) > 0)
                .sorted(
                    Comparator.comparing(
                        (StoredSubscription subscription) -> subscription.filter().text()))
                .limit(limit - found.size())
                .forEach(subscription -> found.add(new SubscriptionState(id, subscription)));
            if (found.size() >= limit) {
              break;
            }
          }
          return found;
        });
  }

  /// Returns the subscriptions of these clients, in the order of the IDs. Clients that have neither
  /// a connection nor a stored session are omitted.
  public CompletableFuture<List<ClientSubscriptions>> of(List<String> clientIds) {
    return adminExecutor
        .querySessions(
            clientIds,
            session ->
                new ClientSubscriptions(
                    session.clientId(), session.client(), session.subscriptions().all()))
        .thenCompose(connected -> withOfflineClients(clientIds, connected));
  }

  private CompletableFuture<List<ClientSubscriptions>> withOfflineClients(
      List<String> clientIds, Map<String, ClientSubscriptions> connected) {
    List<String> others = clientIds.stream().filter(id -> !connected.containsKey(id)).toList();
    return adminExecutor
        .keptSessions(others)
        .thenApply(
            stored -> {
              List<ClientSubscriptions> all = new ArrayList<>(clientIds.size());
              for (String id : clientIds) {
                ClientSubscriptions live = connected.get(id);
                KeptSession session = stored.get(id);
                if (live != null) {
                  all.add(live);
                } else if (session != null) {
                  all.add(new ClientSubscriptions(id, null, session.subscriptions()));
                }
              }
              return all;
            });
  }

  /// Removes one subscription of a connected or offline client.
  ///
  /// @param filter the filter as [#list] returns it, after the rewrite rules have been applied
  /// @return whether the subscription existed. The future fails with [Administration.Refused] if
  ///   the client keeps connecting or disconnecting for two seconds
  public CompletableFuture<Boolean> end(String clientId, SubscriptionFilter filter) {
    return end(clientId, filter, System.nanoTime() + RETRY_TIMEOUT_NANOS);
  }

  private CompletableFuture<Boolean> end(
      String clientId, SubscriptionFilter filter, long untilNanos) {
    return tryToEnd(clientId, filter)
        .thenCompose(
            existed -> {
              if (existed.isPresent()) {
                return CompletableFuture.completedFuture(existed.get());
              }
              if (System.nanoTime() - untilNanos > 0) {
                throw new Administration.Refused(
                    ReasonCode.SESSION_TAKEN_OVER,
                    "The client '" + clientId + "' is connecting or disconnecting; try again");
              }
              return CompletableFuture.runAsync(() -> {}, RETRY_DELAY_EXECUTOR)
                  .thenCompose(unused -> end(clientId, filter, untilNanos));
            });
  }

  /// @return whether the subscription existed, or empty while the client is connecting or
  ///   disconnecting
  private CompletableFuture<Optional<Boolean>> tryToEnd(
      String clientId, SubscriptionFilter filter) {
    Session session = sessionRegistry.get(clientId);
    if (session == null) {
      return adminExecutor
          .submit(new Command.Withdraw(clientId, List.of(filter)))
          .thenApply(
              outcome ->
                  outcome instanceof Outcome.Unsubscribed ended
                      ? Optional.of(ended.existed().getFirst())
                      : Optional.empty());
    }
    var answer = new CompletableFuture<Optional<Boolean>>();
    session
        .loop()
        .eventLoop()
        .execute(
            () -> {
              if (session.isOpen()) {
                session
                    .subscriptions()
                    .withdraw(filter, existed -> answer.complete(Optional.ofNullable(existed)));
              } else {
                answer.complete(Optional.empty());
              }
            });
    return answer;
  }

  // ---- by filter

  /// Returns a sorted page of the filters that have subscribers.
  ///
  /// @param predicate selects filters, which have the same format as in [FilterState]
  /// @param after the last filter of the previous page, or null for the first page
  public CompletableFuture<Page<FilterState>> filters(
      Predicate<String> predicate, @Nullable String after, int limit) {
    List<String> filters = firstFilters(predicate, after, limit + 1);
    List<String> pageFilters = filters.subList(0, Math.min(limit, filters.size()));
    String next = filters.size() > limit ? pageFilters.getLast() : null;
    var counts = new AtomicIntegerArray(pageFilters.size());
    return adminExecutor
        .queryLoops(
            loop -> {
              countTransient(loop.loop(), pageFilters, counts);
              return List.<FilterState>of();
            })
        .thenApply(
            counted -> {
              List<FilterState> states = new ArrayList<>(pageFilters.size());
              for (int i = 0; i < pageFilters.size(); i++) {
                SubscriptionFilter filter = parse(pageFilters.get(i));
                int stored = store.durable().count(filter);
                int others = counts.get(i);
                SharedGroup group = filter.group() == null ? null : tree.group(filter);
                if (group != null) {
                  others = group.transientMembers();
                }
                states.add(new FilterState(pageFilters.get(i), stored + others, stored));
              }
              return new Page<>(states, next);
            });
  }

  private static SubscriptionFilter parse(String text) {
    boolean isQueue = text.startsWith("$queue/");
    int name = text.indexOf('/') + 1;
    int share = isQueue || text.startsWith("$share/") ? text.indexOf('/', name) : -1;
    return share < 0
        ? new SubscriptionFilter(SubscriptionFilter.Kind.PLAIN, null, text)
        : new SubscriptionFilter(
            isQueue ? SubscriptionFilter.Kind.QUEUE : SubscriptionFilter.Kind.SHARED,
            text.substring(name, share),
            text.substring(share + 1));
  }

  private void countTransient(Loop loop, List<String> filters, AtomicIntegerArray counts) {
    for (int i = 0; i < filters.size(); i++) {
      SubscriptionTree.Leaf leaf = tree.leaf(filters.get(i));
      SubscriptionList list = leaf == null ? null : leaf.transients()[loop.index()];
      if (list != null) {
        counts.addAndGet(i, list.size());
      }
    }
  }

  private List<String> firstFilters(
      Predicate<String> predicate, @Nullable String after, int limit) {
    var first = new TreeSet<String>();
    tree.forEach(
        (filter, leaf) -> {
          for (SharedGroup group : leaf.groups()) {
            offer(first, group.filter.text(), predicate, after, limit);
          }
          if (leaf.isSubscribed()) {
            offer(first, filter, predicate, after, limit);
          }
        });
    store.durable().forEachFilter((filter, count) -> offer(first, filter, predicate, after, limit));
    return List.copyOf(first);
  }

  private static void offer(
      NavigableSet<String> first,
      String filter,
      Predicate<String> predicate,
      @Nullable String after,
      int limit) {
    String last = first.size() < limit ? null : first.last();
    if ((after == null || filter.compareTo(after) > 0)
        && (last == null || filter.compareTo(last) < 0)
        && predicate.test(filter)
        && first.add(filter)
        && first.size() > limit) {
      var unused = first.pollLast();
    }
  }

  /// Removes the `$share` or `$queue` prefix and the group name from a filter in the format of
  /// [FilterState].
  public static String plain(String filter) {
    return parse(filter).filter();
  }

  /// Whether a filter matches a topic. A `$share` or `$queue` prefix and its group name are
  /// ignored.
  public static boolean matches(String filter, String topic) {
    return Topics.matches(parse(filter).filter(), topic);
  }

  // ---- by topic

  /// The other nodes that have subscribers for a topic.
  public Set<String> otherNodes(String topic) {
    return distributors.getFirst().router().route(topic, Message.topicBytes(topic)).otherNodes();
  }

  /// Returns the subscribers that would receive a message on this topic.
  ///
  /// @param withStored selects, by client ID, the stored sessions to include in addition to the
  ///   clients of this node
  public CompletableFuture<Recipients> recipients(String topic, Predicate<String> withStored) {
    Route route = distributors.getFirst().router().route(topic, Message.topicBytes(topic));
    Map<String, List<StoredSubscription>> found = new LinkedHashMap<>();
    CompletableFuture<Map<String, List<StoredSubscription>>> all =
        CompletableFuture.completedFuture(found);
    for (Distributor distributor : distributors) {
      CompletableFuture<Map<String, List<StoredSubscription>>> ofLoop =
          CompletableFuture.supplyAsync(
              () -> distributor.matching(route), distributor.loop().eventLoop());
      all =
          all.thenCombine(
              ofLoop,
              (sum, more) -> {
                sum.putAll(more);
                return sum;
              });
    }
    return all.thenCombine(
        adminExecutor.queryState(state -> state.matching(topic)),
        (connected, stored) -> {
          Map<String, List<StoredSubscription>> sessions = new LinkedHashMap<>(connected);
          stored
              .sessions()
              .forEach(
                  (id, matching) -> {
                    if (withStored.test(id)) {
                      sessions.putIfAbsent(id, matching);
                    }
                  });
          Set<SubscriptionFilter> groups = new HashSet<>(stored.groups());
          for (SharedGroup group : route.groups()) {
            groups.add(group.filter);
          }
          List<Recipients.Recipient> first =
              sessions.entrySet().stream()
                  .limit(Recipients.SESSIONS_MAX)
                  .map(
                      entry ->
                          new Recipients.Recipient(
                              entry.getKey(),
                              entry.getValue(),
                              connected.containsKey(entry.getKey()),
                              !connected.containsKey(entry.getKey())
                                  && stored.deniedSessions().contains(entry.getKey())))
                  .toList();
          return new Recipients(
              first,
              sessions.size(),
              groups.stream().sorted(Comparator.comparing(SubscriptionFilter::text)).toList());
        });
  }

  /// Returns the shared subscriptions whose queue keeps a message for a member that may read it.
  public CompletableFuture<List<SubscriptionFilter>> readableQueues(String topic) {
    return adminExecutor.queryState(state -> state.matching(topic).readableGroups());
  }

  /// Returns the subset of these clients that have a subscription that matches the topic, but may
  /// not read the topic. Clients that are not connected are omitted.
  public CompletableFuture<Set<String>> withoutPermission(List<String> clientIds, String topic) {
    return clientsWhere(clientIds, outbound -> outbound.holdsBack(topic));
  }

  /// What limits the messages that a connected client can receive.
  ///
  /// @param isStalled whether its in-flight window is full of messages whose acknowledgements are
  ///   long overdue
  /// @param packetBytesMax its Maximum Packet Size
  public record Reception(boolean isStalled, int packetBytesMax) {}

  /// Omits the clients that are not connected to this node.
  public CompletableFuture<Map<String, Reception>> receptions(List<String> clientIds) {
    return adminExecutor.querySessions(
        clientIds,
        session ->
            new Reception(
                session.outbound().flow().isStalled(), session.outbound().packetBytesMax()));
  }

  private CompletableFuture<Set<String>> clientsWhere(
      List<String> clientIds, Predicate<Outbound> condition) {
    return adminExecutor
        .querySessions(clientIds, session -> condition.test(session.outbound()))
        .thenApply(
            answers -> {
              answers.values().removeIf(matched -> !matched);
              return answers.keySet();
            });
  }
}
