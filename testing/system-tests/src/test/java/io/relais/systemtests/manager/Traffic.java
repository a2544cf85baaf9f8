package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.testkit.MqttSocket;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A publisher that sends up to 100 QoS 1 messages per second, and a persistent subscriber. Each
/// client moves to the next node when it loses its connection. The `relais.traffic` property sets a
/// different rate.
///
/// Owner: the two client threads.
final class Traffic implements AutoCloseable {
  static final String USER = "device";
  static final String PASSWORD = "a password of devices";
  private static final int WINDOW = Integer.getInteger("relais.traffic", 100) / 10;
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final IntFunction<MqttSocket> dial;
  private final BitSet received = new BitSet(); // guarded by its own monitor
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicLong longestGapNanos = new AtomicLong();
  private final long startNanos;
  private volatile boolean closed;

  Traffic(List<String> addresses) {
    this(node -> Shell.open(addresses.get(node % addresses.size())));
  }

  /// @param dial opens a connection. Its argument grows with each attempt
  Traffic(IntFunction<MqttSocket> dial) {
    this.dial = dial;
    try (MqttSocket first = connect(0, "subscriber")) {
      first.subscribe("load", 1).disconnect();
    }
    startNanos = System.nanoTime();
    Thread.ofPlatform().daemon().start(() -> runWithFailover("subscriber", 0, this::receive));
    Thread.ofPlatform().daemon().start(() -> runWithFailover("publisher", 1, this::publish));
  }

  private MqttSocket connect(int node, String id) {
    MqttSocket client = dial.apply(node);
    try {
      client.connect(id, options -> options.persistent().username(USER).password(PASSWORD));
    } catch (AssertionError refused) {
      client.close();
      throw refused;
    }
    return client;
  }

  private void runWithFailover(String id, int first, Consumer<MqttSocket> work) {
    long served = System.nanoTime();
    for (int node = first; !closed; node++) {
      try (MqttSocket client = connect(node, id)) {
        while (!closed) {
          work.accept(client);
          longestGapNanos.accumulateAndGet(System.nanoTime() - served, Math::max);
          served = System.nanoTime();
        }
      } catch (AssertionError | UncheckedIOException lostConnection) {
        LockSupport.parkNanos(WINDOW_NANOS);
      }
    }
  }

  private void publish(MqttSocket client) {
    int from = acknowledged.get();
    LockSupport.parkNanos(startNanos + from / WINDOW * WINDOW_NANOS - System.nanoTime());
    client.sendTogether(
        IntStream.range(0, WINDOW)
            .mapToObj(i -> MqttSocket.publishing("load", "" + (from + i), 1, i + 1))
            .toArray(Packet[]::new));
    for (int i = 0; i < WINDOW; i++) {
      assertThat(client.expect(Packet.Puback.class).reason().isError()).isFalse();
    }
    acknowledged.addAndGet(WINDOW);
  }

  private void receive(MqttSocket client) {
    Packet.Publish message = client.expectPublish();
    synchronized (received) {
      received.set(Integer.parseInt(MqttSocket.text(message)));
    }
    client.sendPuback(message.packetId());
  }

  /// Waits until the subscriber has received all messages that were acknowledged so far, plus one
  /// more.
  void hasLostNothing() {
    int all = acknowledged.get();
    System.out.printf(
        "%d messages, %d a second; the longest gap in service was %d ms%n",
        all,
        all * 1_000_000_000L / (System.nanoTime() - startNanos),
        TimeUnit.NANOSECONDS.toMillis(longestGapNanos.get()));
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> {
              synchronized (received) {
                assertThat(received.nextClearBit(0))
                    .as("the first missing message")
                    .isGreaterThan(all);
              }
            });
  }

  @Override
  public void close() {
    closed = true;
  }
}
