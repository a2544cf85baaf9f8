package io.relais.systemtests.clients;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/// Runs the calls to both Paho Java clients on one thread, and limits the number of publishes in
/// flight, because Paho throws an exception instead of waiting for a free slot.
///
/// Owner: any thread.
final class PahoCalls {
  /// Caps the reconnect delay. Paho keeps that delay in a static field, so the failed attempts of
  /// all clients in this JVM would otherwise double it up to two minutes.
  static final int RECONNECT_DELAY_MILLIS_MAX = 4_000;

  /// The default in-flight limit of Paho's MQTT 3 client.
  private static final int IN_FLIGHT_MAX = 10;

  interface Call {
    void run() throws Exception;
  }

  private final ClientEvents events;
  private final Semaphore freeSlots = new Semaphore(IN_FLIGHT_MAX);
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  PahoCalls(ClientEvents events) {
    this.events = events;
  }

  void submit(Call call) {
    thread.execute(() -> run(call));
  }

  /// Submits a publish that first waits for an in-flight slot. The call must eventually cause
  /// [#onPublishFinished], which frees the slot.
  void submitPublish(Call call) {
    submit(
        () -> {
          freeSlots.acquire();
          call.run();
        });
  }

  void onPublishFinished() {
    freeSlots.release();
  }

  /// Discards pending calls, and runs `disconnect` on the caller's thread.
  void close(Call disconnect) {
    thread.shutdownNow();
    run(disconnect);
    events.onClosed();
  }

  private void run(Call call) {
    try {
      call.run();
    } catch (Exception e) {
      events.onError(e.toString());
    }
  }
}
