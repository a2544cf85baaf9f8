package io.relais.benchmarks.micro;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.Effects;
import io.relais.storage.Outcome;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredSubscription;
import io.relais.storage.table.HeapTables;
import io.relais.storage.table.Tables;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.BenchmarkParams;

/// Measures store operations on many persistent sessions that have the same filter. Ten times as
/// many sessions should take about ten times as long.
@State(Scope.Thread)
public class SessionsBenchmark {
  private static final long NOW = 1_000_000;
  private static final int EXPIRY_SECONDS = 60;
  private static final int BATCH = 1_000;
  private static final Effects NO_EFFECTS =
      (Effects)
          Proxy.newProxyInstance(
              Effects.class.getClassLoader(),
              new Class<?>[] {Effects.class},
              (_, method, _) -> method.getReturnType() == boolean.class ? false : null);

  @Param({"20000", "200000"})
  public int sessions;

  @Param({"all/devices", "$share/g/jobs"})
  public String filter = "";

  private Tables tables = new HeapTables();
  private io.relais.storage.State state = open();

  private io.relais.storage.State open() {
    return io.relais.storage.State.open(tables, NO_EFFECTS, _ -> {});
  }

  @Setup(Level.Invocation)
  public void fill(BenchmarkParams running) throws MalformedPacket {
    tables = new HeapTables();
    state = open();
    long any = Long.MAX_VALUE / 2;
    state.apply(new Command.SetLimits(new StoreLimits(1, 1, false, 1, 1, any, sessions, any)), NOW);
    if (!running.getBenchmark().endsWith("subscribe")) {
      subscribe();
    }
  }

  @Benchmark
  public void subscribe() throws MalformedPacket {
    connectAll("n1");
  }

  /// Each client connects to another node, and subscribes again.
  @Benchmark
  public void takeover() throws MalformedPacket {
    connectAll("n2");
  }

  private void connectAll(String node) throws MalformedPacket {
    var same =
        List.of(new StoredSubscription(SubscriptionFilter.parse(filter), 1, false, false, 0, 0));
    for (int i = 0; i < sessions; i++) {
      var claim = new Command.Claim("c" + i, node, 1, false, true, EXPIRY_SECONDS, 1, null);
      long epoch = ((Outcome.Claimed) state.apply(claim, NOW)).epoch();
      state.apply(new Command.Subscribe(claim.clientId(), epoch, same), NOW);
      if (i % BATCH == 0) {
        state.commit(NOW);
      }
    }
    state.commit(NOW);
  }

  @Benchmark
  public Object start() {
    return open();
  }

  /// The node that owns all sessions dies, and the sessions expire because their clients do not
  /// reconnect.
  @Benchmark
  public void expiry() {
    state.apply(new Command.Disown("n1", 2, state.ownedBefore("n1", 2)), NOW);
    state.commit(NOW);
    long later = NOW + TimeUnit.SECONDS.toMillis(EXPIRY_SECONDS);
    while (!state.clientIds().isEmpty()) {
      state.due(later, BATCH).forEach(due -> state.apply(new Command.Fire(due), later));
      state.commit(later);
    }
  }
}
