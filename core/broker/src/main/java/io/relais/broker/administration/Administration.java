package io.relais.broker.administration;

import io.relais.broker.connection.LoopParts;
import io.relais.broker.count.Drops;
import io.relais.broker.listener.ListenerCounters;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.NodeCounters;
import io.relais.broker.rate.Flapping;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.session.FilterCheck;
import io.relais.broker.session.Services;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.BrokerSettings;
import io.relais.cluster.Store;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The entry point for operators to inspect and control the broker. May be called from any thread.
/// Some results arrive later, on a broker thread, so callbacks on those futures must not block.
///
/// Owner: the broker.
public final class Administration implements AutoCloseable {
  /// Thrown when the broker refuses an operator's request.
  public static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient ReasonCode reason;

    Refused(ReasonCode reason, String message) {
      super(message);
      this.reason = reason;
    }

    static void throwIf(Outcome outcome) {
      if (outcome instanceof Outcome.Refused refused) {
        throw new Refused(refused.reason(), refused.why());
      }
    }

    public ReasonCode reason() {
      return reason;
    }
  }

  private final Supplier<Services> current;
  private final Store store;
  private final AdminExecutor adminExecutor;
  private final Clients clients;
  private final Devices devices;
  private final Subscriptions subscriptions;
  private final Messages messages;
  private final NamedQueues queues;
  private final ReplayStreams streams;
  private final QueueSweeper sweeper;
  private final History history;
  private final AccessControl access;
  private final Measurements measurements;
  private final DocumentChanges documents;

  /// @param current supplies the components and settings that a new connection would use now
  public Administration(
      Supplier<Services> current,
      List<LoopParts> loops,
      Drops drops,
      Flapping flapping,
      NodeCounters counters,
      ListenerCounters listenerCounters,
      DocumentChanges documents) {
    this.current = current;
    this.documents = documents;
    Services services = current.get();
    store = services.store();
    Supplier<BrokerSettings> settings = () -> current.get().settings();
    SubscriptionTree tree = services.tree();
    SessionRegistry sessionRegistry = services.sessionRegistry();
    List<Distributor> distributors = loops.stream().map(LoopParts::distributor).toList();
    Loop first = loops.getFirst().loop();
    adminExecutor = new AdminExecutor(store, sessionRegistry, loops);
    clients = new Clients(store, sessionRegistry, adminExecutor);
    devices = new Devices(adminExecutor);
    subscriptions =
        new Subscriptions(store, sessionRegistry, tree, distributors, adminExecutor, clients);
    messages =
        new Messages(
            store,
            tree,
            services.remote(),
            services.applied(),
            distributors,
            settings,
            services.rules().tenants()::get,
            services.topicOptions(),
            adminExecutor);
    queues = new NamedQueues(store, tree, services.configuredQueues(), first, adminExecutor);
    streams = new ReplayStreams(store, first, adminExecutor);
    sweeper =
        new QueueSweeper(
            QueueSweeper.Stored.of(store),
            services.rules().policy(),
            services.authentication(),
            first);
    history = new History(tree, services.watches(), drops, loops, adminExecutor);
    access =
        new AccessControl(
            services.rules(),
            services.authentication(),
            flapping,
            services.rates(),
            sessionRegistry,
            store,
            loops,
            settings,
            adminExecutor);
    measurements =
        new Measurements(
            store,
            tree,
            loops,
            () -> settings.get().limits().connections(),
            services.clientMemory(),
            adminExecutor,
            counters,
            listenerCounters,
            services.remote());
  }

  /// Called once the store runs.
  public void start() {
    access.start();
    sweeper.start();
  }

  /// Submits a change to the store. The future completes when the change has been stored safely.
  public CompletableFuture<Outcome> submit(Command command) {
    return adminExecutor.submit(command);
  }

  /// The store, for reading only. Use [#submit] to change its data.
  public Store store() {
    return store;
  }

  public Clients clients() {
    return clients;
  }

  public Devices devices() {
    return devices;
  }

  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /// Returns the checks that the topic filters in a SUBSCRIBE would have to pass if the client
  /// connected now.
  public FilterCheck filterCheck() {
    return current.get().newFilterCheck();
  }

  public Messages messages() {
    return messages;
  }

  public NamedQueues queues() {
    return queues;
  }

  public ReplayStreams streams() {
    return streams;
  }

  public History history() {
    return history;
  }

  public AccessControl access() {
    return access;
  }

  public Measurements measurements() {
    return measurements;
  }

  /// Returns the notifier for changes to the JSON records in the store, such as accounts and API
  /// keys. In a cluster, other nodes change these records too.
  public DocumentChanges documentChanges() {
    return documents;
  }

  /// Called by [Broker#close].
  @Override
  public void close() {
    adminExecutor.close();
  }
}
