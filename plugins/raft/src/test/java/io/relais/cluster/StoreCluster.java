package io.relais.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.ReplicatedLog;
import io.relais.cluster.membership.ClusterSettings;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.ordering.Lane;
import io.relais.cluster.peer.Roster;
import io.relais.cluster.startup.Engines;
import io.relais.cluster.startup.MembershipFiles;
import io.relais.cluster.state.LateEffects;
import io.relais.plugins.raft.Raft;
import io.relais.plugins.raft.TestPorts;
import io.relais.plugins.rocksdb.RocksEngine;
import io.relais.storage.Command;
import io.relais.storage.DataDirectory;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;

/// Runs the stores of three cluster members in this JVM, with real files, Ratis and network
/// connections, but without a broker.
///
/// Owner: the test's thread.
public final class StoreCluster implements AutoCloseable {
  public static final Engines ENGINES = new Engines(new RocksEngine(), 1 << 20, new Raft());

  @SuppressWarnings("MutablePublicArray") // passed to methods with variable arguments
  public static final String[] ALL = {"n1", "n2", "n3"};

  public static final String COLLECTION = "test";
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private record Run(Thread thread, FutureTask<Store> store) {}

  private final class WatchedRaft implements Consensus {
    @Override
    public Log open(Settings settings, ReplicatedLog.Replica replica, Consumer<Throwable> failed) {
      Log log = ENGINES.consensus().open(settings, replica, failed);
      logs.put(settings.node(), log);
      return log;
    }

    @Override
    public StoredLog stored(Path folder, UUID cluster) {
      return ENGINES.consensus().stored(folder, cluster);
    }

    @Override
    public void empty(Path folder) throws IOException {
      ENGINES.consensus().empty(folder);
    }
  }

  /// The fatal failure that each running node has reported, keyed by node name.
  public final Map<String, Throwable> failures = new ConcurrentHashMap<>();

  /// The log that each node opened most recently, keyed by node name.
  public final Map<String, Consensus.Log> logs = new ConcurrentHashMap<>();

  private final Path home;
  private final Map<String, InetSocketAddress> addresses = new TreeMap<>();
  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  /// Creates a cluster in `home`. Members that already have data there get new ports, so that
  /// copies of a cluster can run side by side.
  public StoreCluster(Path home) throws IOException {
    this.home = home;
    for (String name : ALL) {
      addresses.put(
          name, InetSocketAddress.createUnresolved("127.0.0.1", TestPorts.free().getPort()));
    }
    for (String name : ALL) {
      var files = new MembershipFiles(data(name));
      Membership membership = files.read();
      if (membership != null) {
        files.write(
            membership.with(
                new Roster(0, membership.roster().format(), Roster.ofFounders(addresses).seats())));
      }
    }
  }

  public Path data(String name) {
    return home.resolve(name);
  }

  public void start(String... names) {
    for (String name : names) {
      launch(name, ALL);
    }
    List.of(names).forEach(this::store);
  }

  /// Starts a node in the background, without waiting for it.
  ///
  /// @param listed the members that the node's configuration lists
  public void launch(String name, String... listed) {
    Map<String, InetSocketAddress> configured = new TreeMap<>(addresses);
    configured.keySet().retainAll(List.of(listed));
    InetSocketAddress address = requireNonNull(addresses.get(name));
    var settings =
        new ClusterSettings(
            name,
            address,
            address,
            Roster.ofFounders(configured),
            null,
            null,
            data(name),
            Duration.ofMillis(500),
            0,
            null);
    var store = new FutureTask<>(() -> open(settings));
    runs.put(name, new Run(Thread.ofPlatform().name(name).start(store), store));
  }

  private Store open(ClusterSettings settings) throws IOException, InterruptedException {
    DataDirectory.open(settings.data(), ENGINES.tables()).close();
    var engines = new Engines(ENGINES.tables(), ENGINES.cacheBytes(), new WatchedRaft());
    Store store = ClusterNode.open(settings, engines, e -> failures.put(settings.node(), e));
    store.start(StoreLimits.defaults(), new LateEffects());
    requireNonNull(store.control()).serve(new ClusterControl.Service(() -> "", () -> {}));
    return store;
  }

  public Future<Store> startOf(String name) {
    return requireNonNull(runs.get(name)).store;
  }

  /// Waits until the node is ready, and returns its store.
  public Store store(String name) {
    assertThat(startOf(name)).as("the start of " + name).succeedsWithin(TIMEOUT);
    return startOf(name).resultNow();
  }

  public static ConditionFactory polling() {
    return await().pollInterval(Duration.ofMillis(20)).atMost(TIMEOUT);
  }

  /// Writes `documents` test records to the store one by one, and waits for their acknowledgements.
  public static void write(Store store, int documents) {
    for (int i = 0; i < documents; i++) {
      var put = new Command.PutDocument(COLLECTION, "" + count(store), true, "x".repeat(2_000));
      assertThat(submit(store, put)).isEqualTo(new Outcome.Found(false));
    }
  }

  /// Stores a retained message that is so large that RocksDB puts it into a separate blob file. A
  /// node does not read this message at startup.
  public static void writeHugeMessage(Store store) {
    Message message = Message.of("image", new byte[2 << 20], 1, true);
    assertThat(submit(store, new Command.Append(message, "", 0, 0, List.of(), 0)))
        .isInstanceOf(Outcome.Appended.class);
  }

  private static Outcome submit(Store store, Command command) {
    var outcome = new CompletableFuture<Outcome>();
    Lane lane = store.lane(Runnable::run);
    lane.submit(command, outcome::complete);
    lane.flush();
    return outcome.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  public static int count(Store store) {
    return store.documents().all(COLLECTION).size();
  }

  public void stop(String... names) {
    List.of(names).stream()
        .map(name -> requireNonNull(runs.remove(name)))
        .map(run -> CompletableFuture.runAsync(() -> stop(run), Thread.ofPlatform()::start))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static void stop(Run run) {
    run.thread.interrupt();
    polling().until(run.store::isDone);
    if (run.store.state() == Future.State.SUCCESS) {
      run.store.resultNow().close();
    }
  }

  @Override
  public void close() {
    stop(runs.keySet().toArray(String[]::new));
  }
}
