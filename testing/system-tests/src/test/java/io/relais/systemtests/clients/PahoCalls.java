package io.relais.systemtests.clients;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/// What the two clients of Paho Java need from an application: one thread for their calls, which
/// keeps few publishes in flight, because Paho throws instead of waiting for a free slot.
///
/// Owner: any thread.
final class PahoCalls {
  /// Paho keeps its reconnect delay in a static field, so the failed attempts of all clients in
  /// this JVM would double it to two minutes.
  static final int RECONNECT_DELAY_MILLIS_MAX = 4_000;

  /// The default of the MQTT 3 client.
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

  /// The call must lead to [#onPublishFinished].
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

  /// Drops the calls that are waiting, and runs this last one on the caller's thread.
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
