package io.relais.broker.connection;

import static java.util.Comparator.comparingLong;

import io.relais.broker.client.ClientMemory;
import io.relais.broker.count.Counter;
import io.relais.broker.loop.Loop;
import io.relais.broker.session.Session;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/// Disconnects the largest clients when stored sessions need their memory. Every node of a cluster
/// holds all sessions, so a node cannot refuse those that the other nodes accept.
///
/// Owner: any loop, which disconnects only its own clients.
public final class ClientShedding {
  record Candidate(ClientMemory.Account memory, Runnable disconnect) {}

  /// Usual clients stay until every loop has had time to disconnect its large ones.
  static final long USUAL_DELAY_MILLIS = 2L * Loop.TICK_MILLIS;

  private static final Comparator<Candidate> LARGEST_FIRST =
      comparingLong(client -> -client.memory.bytes());

  private final ClientMemory memory;
  private final int loops;
  // when a loop last had enough memory, or disconnected a large client
  private volatile long sparedAtMillis;

  ClientShedding(ClientMemory memory, int loops) {
    this.memory = memory;
    this.loops = loops;
  }

  public static void start(List<LoopParts> all, ClientMemory memory) {
    var shedding = new ClientShedding(memory, all.size());
    for (LoopParts parts : all) {
      parts.every(
          Loop.TICK_MILLIS,
          () -> shedding.onTick(parts.loop().nowMillis(), () -> candidates(parts)));
    }
  }

  /// Frees one loop's share of the missing memory.
  void onTick(long nowMillis, Supplier<List<Candidate>> clientsOfLoop) {
    long excess = memory.excessBytes();
    if (excess <= 0) {
      sparedAtMillis = nowMillis;
      return;
    }
    long freed = 0;
    for (Candidate client : clientsOfLoop.get().stream().sorted(LARGEST_FIRST).toList()) {
      boolean isUsual = client.memory.isUsual();
      if (freed * loops >= excess
          || (isUsual && nowMillis - sparedAtMillis <= USUAL_DELAY_MILLIS)) {
        return;
      }
      if (!isUsual) {
        sparedAtMillis = nowMillis;
      }
      freed += client.memory.bytes();
      client.disconnect.run();
    }
  }

  private static List<Candidate> candidates(LoopParts parts) {
    List<Candidate> clients = new ArrayList<>();
    parts
        .connections()
        .forEach(
            connection -> {
              Session session = connection.session();
              if (session != null && connection.life().isOpen() && !connection.isOfBridge()) {
                clients.add(new Candidate(session.memory(), () -> disconnect(parts, connection)));
              }
            });
    return clients;
  }

  private static void disconnect(LoopParts parts, Connection connection) {
    parts.loop().counters().increment(Counter.CROWDED_OUT_CLIENTS);
    connection.life().disconnectForMemory("stored sessions need this client's memory");
  }
}
