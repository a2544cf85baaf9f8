package io.relais.systemtests.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The events that a client library has reported to its application for one client.
///
/// Owner: the library's threads report events, and the test's thread waits for them. All state is
/// guarded by this object. Limits: keeps the first 20 problems.
final class ClientEvents {
  /// A client counts as stalled if nothing happens for this long. The timeout is a third of the
  /// keep-alive interval that all libraries use, so a ping cannot hide a stall.
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);

  private static final int PROBLEMS_MAX = 20;

  private final List<Message> messages = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private int connections;
  private int subscriptions;
  private int published;
  private boolean isConnected;
  private boolean isClosed;
  private @Nullable Integer refusalCode;
  private Runnable reconnectAction = () -> {};

  void onConnected() {
    Runnable action;
    synchronized (this) {
      connections++;
      isConnected = true;
      action = reconnectAction;
      notifyAll();
    }
    action.run();
  }

  synchronized void onDisconnected(String reason) {
    isConnected = false;
    onError("disconnected: " + reason);
  }

  /// @param code the reason code in the CONNACK
  synchronized void onRefused(int code) {
    refusalCode = code;
    onError("refused with code 0x%02X".formatted(code));
  }

  synchronized void onError(String description) {
    if (problems.size() < PROBLEMS_MAX) {
      problems.add(description);
    }
    notifyAll();
  }

  synchronized void onSubscribed() {
    subscriptions++;
    notifyAll();
  }

  /// Records that the library has completed one publish, including its acknowledgements.
  synchronized void onPublished() {
    published++;
    notifyAll();
  }

  synchronized void onMessage(Message message) {
    messages.add(message);
    notifyAll();
  }

  synchronized void onClosed() {
    isClosed = true;
    notifyAll();
  }

  /// Sets an action that runs on one of the library's threads after each subsequent CONNACK.
  synchronized void afterReconnect(Runnable action) {
    reconnectAction = action;
  }

  /// Waits for a condition on these events, for as long as the client makes progress.
  ///
  /// @return false if the client has stalled
  synchronized boolean waitUntil(BooleanSupplier condition) {
    int progress = -1;
    long deadlineNanos = 0;
    while (!condition.getAsBoolean()) {
      if (progress != messages.size() + published) {
        progress = messages.size() + published;
        deadlineNanos = System.nanoTime() + STALL_TIMEOUT.toNanos();
      }
      long remainingNanos = deadlineNanos - System.nanoTime();
      if (remainingNanos <= 0) {
        return false;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while waiting for a client", e);
      }
    }
    return true;
  }

  synchronized List<Message> messages() {
    return List.copyOf(messages);
  }

  synchronized List<String> payloads() {
    return messages.stream().map(Message::text).toList();
  }

  synchronized int messageCount() {
    return messages.size();
  }

  synchronized List<String> problems() {
    return problems.stream().distinct().toList();
  }

  synchronized int connections() {
    return connections;
  }

  synchronized int subscriptions() {
    return subscriptions;
  }

  synchronized int published() {
    return published;
  }

  synchronized boolean isConnected() {
    return isConnected;
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  synchronized @Nullable Integer refusalCode() {
    return refusalCode;
  }
}
