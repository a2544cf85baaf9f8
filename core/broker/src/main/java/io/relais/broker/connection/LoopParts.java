package io.relais.broker.connection;

import io.relais.broker.device.DeviceMemory;
import io.relais.broker.loop.BufferPool;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.LoopBudgets;
import io.relais.broker.loop.TimerWheel;
import io.relais.broker.outbound.Replays;
import io.relais.broker.outbound.SlowSubscribers;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.PublishTracing;
import io.relais.broker.routing.Router;
import io.relais.broker.session.Session;
import io.relais.broker.session.SessionRecheck;
import io.relais.broker.session.SessionRegistry;
import io.relais.broker.settings.NodeSettings;
import io.relais.broker.settings.TracesConfiguration;
import io.relais.broker.trace.MessageTraces;
import io.relais.broker.trace.Timeline;
import io.relais.cluster.Store;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Builds the objects that all connections of a loop share, and runs the timers of these objects.
/// [Connection] and [Session] pass the objects to the helpers that they create. Admin operations
/// access the objects through a task on the loop.
///
/// Owner: none, immutable. The shared objects belong to the loop.
public record LoopParts(
    Loop loop,
    BufferPool buffers,
    LoopBudgets budgets,
    LoopConnections connections,
    TimerWheel wheel,
    Distributor distributor,
    Replays replays,
    SlowSubscribers slow,
    Timeline timeline,
    MessageTraces traces,
    DeviceMemory devices,
    SessionRecheck.Queues rechecks)
    implements Session.LoopServices {
  /// How long unused buffers are kept for reuse before they are freed.
  private static final long TRIM_MILLIS = 3_000;

  /// @param connectionCount counts the connections of all loops
  public static LoopParts of(
      Loop loop,
      NodeSettings node,
      Router router,
      SessionRegistry sessionRegistry,
      AtomicInteger connectionCount) {
    int loops = node.loops();
    TracesConfiguration limits = node.traces();
    var timeline = new Timeline(loop.index(), share(limits.controlPackets(), loops));
    var traces =
        new MessageTraces(
            timeline,
            share(limits.messages(), loops),
            share(limits.messagesPerSecond(), loops * 1_000 / Loop.TICK_MILLIS));
    var tracing =
        new PublishTracing(loop, traces, clientId -> sessionRegistry.nodeOf(clientId) != null);
    var connections = new LoopConnections(loop, connectionCount);
    return new LoopParts(
        loop,
        new BufferPool(loop.budgets().spareArrays()),
        loop.budgets(),
        connections,
        new TimerWheel(),
        new Distributor(loop, router, tracing),
        new Replays(loop),
        new SlowSubscribers(),
        timeline,
        traces,
        new DeviceMemory(node.memoryBytes(), loops),
        new SessionRecheck.Queues(loops, loop::nowMillis));
  }

  /// Returns one loop's share of a node-wide limit, rounded up.
  private static int share(int nodeLimit, int parts) {
    return (nodeLimit + parts - 1) / parts;
  }

  /// Called once, before there are connections.
  public void start(List<Distributor> all, Store store) {
    distributor.start(all);
    every(Loop.TICK_MILLIS, this::onTick);
    every(1_000, () -> onSecond(store.silentMillis()));
    every(TRIM_MILLIS, buffers::trim);
    every(TRIM_MILLIS, distributor::trim);
  }

  void every(long millis, Runnable task) {
    var unused = loop.eventLoop().scheduleAtFixedRate(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  private void onTick() {
    loop.onTick();
    traces.onTick();
    replays.onTick();
    wheel.advance(loop.nowMillis());
    slow.tick(loop.nowMillis());
  }

  private void onSecond(long silentMillis) {
    budgets.unfinished().checkProgress();
    devices.onSecond();
    if (silentMillis >= Connection.CONNECT_STORE_MILLIS) {
      connections.forEach(connection -> connection.onSilentStore(silentMillis));
    }
  }
}
