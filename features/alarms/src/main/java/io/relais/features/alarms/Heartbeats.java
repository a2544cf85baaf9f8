package io.relais.features.alarms;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Channel;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Requests the URLs of the `heartbeat` channels for as long as an alarm would reach its
/// recipients. A monitoring service reports when the requests stop.
///
/// Owner: the `relais-alarms` thread. Any thread may call [#problems]. Limits: one request in
/// flight for each heartbeat.
final class Heartbeats {
  static final String CARRIES_NO_ALARMS =
      "an alarm uses this channel, but a heartbeat carries no alarms; choose another channel for that alarm";

  /// healthchecks.io may ignore more than five requests per minute.
  static final int INTERVAL_SECONDS_MIN = 15;

  static final int INTERVAL_SECONDS_MAX = 86_400;

  /// Half the default interval of a push monitor in Uptime Kuma.
  private static final int INTERVAL_SECONDS = 30;

  private static final int FAILURES_REPORTED = 3;

  /// Sends one request; see [NotificationSender#beat].
  interface Sender {
    void beat(Channel channel) throws IOException, InterruptedException;
  }

  private static final class Heartbeat {
    final Channel channel;
    long dueNanos;
    int failures; // in a row
    String reason = "";
    @Nullable Future<?> request;

    Heartbeat(Channel channel, long dueNanos) {
      this.channel = channel;
      this.dueNanos = dueNanos;
    }
  }

  private final Clock clock;
  private final Sender sender;
  private final Executor threads;
  private final Supplier<Set<String>> referenced;
  private final BooleanSupplier isDeliveryBlocked;
  private Map<String, Heartbeat> heartbeats = Map.of(); // by name
  private volatile Map<String, String> problems = Map.of();

  /// @param threads the executor that runs `sender`
  /// @param referenced see [Notifier#referencedChannels]
  /// @param isDeliveryBlocked see [NotificationQueue#isBlocked]
  Heartbeats(
      Clock clock,
      Sender sender,
      Executor threads,
      Supplier<Set<String>> referenced,
      BooleanSupplier isDeliveryBlocked) {
    this.clock = clock;
    this.sender = sender;
    this.threads = threads;
    this.referenced = referenced;
    this.isDeliveryBlocked = isDeliveryBlocked;
  }

  static int intervalSeconds(Channel channel) {
    return requireNonNullElse(channel.intervalSeconds(), INTERVAL_SECONDS);
  }

  /// Starts the requests that are due. Called every second, and does not block.
  ///
  /// @param channels the channels of all types, or none if this node must not send heartbeats
  /// @param isNodeWorking whether this node would notice and store an alarm
  void check(Map<String, Channel> channels, boolean isNodeWorking) {
    boolean mayBeat = isNodeWorking && canNotify(channels);
    Map<String, Heartbeat> next = new HashMap<>();
    Map<String, String> found = new HashMap<>();
    channels.forEach(
        (name, channel) -> {
          if (channel.type() != Channel.Kind.HEARTBEAT) {
            return;
          }
          Heartbeat heartbeat = heartbeats.get(name);
          if (heartbeat == null || !heartbeat.channel.equals(channel)) {
            heartbeat = new Heartbeat(channel, clock.nanos());
          }
          next.put(name, heartbeat);
          settle(heartbeat);
          if (mayBeat) {
            sendIfDue(heartbeat);
          }
          if (referenced.get().contains(name)) {
            found.put(name, CARRIES_NO_ALARMS);
          } else if (heartbeat.failures >= FAILURES_REPORTED) {
            found.put(name, heartbeat.reason);
          }
        });
    heartbeats = next;
    problems = found;
  }

  private boolean canNotify(Map<String, Channel> channels) {
    return !isDeliveryBlocked.getAsBoolean()
        && channels.values().stream()
            .filter(channel -> channel.type() != Channel.Kind.HEARTBEAT)
            .noneMatch(Channels::lacksSecret);
  }

  private static void settle(Heartbeat heartbeat) {
    Future<?> request = heartbeat.request;
    if (request == null || !request.isDone()) {
      return;
    }
    heartbeat.request = null;
    if (request.state() == Future.State.SUCCESS) {
      heartbeat.failures = 0;
    } else {
      heartbeat.failures++;
      Throwable failure = request.exceptionNow();
      // The message of any other exception may contain the URL.
      heartbeat.reason =
          failure instanceof IOException
              ? String.valueOf(failure.getMessage())
              : "the request failed with " + failure.getClass().getSimpleName();
    }
  }

  private void sendIfDue(Heartbeat heartbeat) {
    if (heartbeat.request == null && clock.nanos() - heartbeat.dueNanos >= 0) {
      heartbeat.dueNanos =
          clock.nanos() + TimeUnit.SECONDS.toNanos(intervalSeconds(heartbeat.channel));
      var request =
          new FutureTask<>(
              () -> {
                sender.beat(heartbeat.channel);
                return true;
              });
      heartbeat.request = request;
      threads.execute(request);
    }
  }

  /// Returns why heartbeats are failing, keyed by channel name.
  Map<String, String> problems() {
    return problems;
  }
}
