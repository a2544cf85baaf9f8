package io.relais.broker.inbound;

import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.PauseReason;
import io.relais.broker.loop.Loop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Holds back a message that would overtake earlier messages from the same publisher that have a
/// higher QoS and are still being written to the store. The publisher is paused meanwhile, so its
/// later packets stay in order too.
///
/// MQTT does not require this order, so keeping it must be cheap. A message waits for at most
/// [#WAIT_MILLIS_MAX]. If a publisher alternates between QoS levels at full speed, waiting every
/// time would allow only one of its messages per disk write. So waits that hold up further stored
/// messages may take only a small share of the publisher's time. Beyond that share, messages do not
/// wait.
///
/// Owner: the publisher's loop. Limits: one message.
final class WriteWait {
  private static final long WAIT_MILLIS_MAX = 1_000;

  /// Limits how long a publisher is paused to keep its messages in order across QoS levels. Pauses
  /// that delay its later messages to the store may take at most `1 / TIME_SHARE` of the elapsed
  /// time.
  private static final long TIME_SHARE = 20;

  /// The burst allowance. A publisher that has not been paused for a while may be paused for this
  /// long in total before [#TIME_SHARE] limits its pauses.
  private static final long BURST_MILLIS = 250;

  private record Held(Runnable publish, Future<?> timeout, long sinceMillis) {}

  private final Loop loop;
  private final ConnectionControl connection;
  private final PublishPaths paths;
  private @Nullable Held held;
  // set after a timeout: no message waits again until all pending writes have finished
  private boolean hasGivenUp;
  private long shareUsedUntilMillis;

  WriteWait(Loop loop, ConnectionControl connection, PublishPaths paths) {
    this.loop = loop;
    this.connection = connection;
    this.paths = paths;
    paths.observeWrites(this::onWriteEnded);
  }

  boolean isAllowed() {
    return !hasGivenUp && shareUsedUntilMillis - loop.nowMillis() < BURST_MILLIS * TIME_SHARE;
  }

  /// @param publish publishes the message when the wait is over
  void begin(Runnable publish) {
    Future<?> timeout =
        loop.eventLoop().schedule(this::onTimeout, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
    held = new Held(publish, timeout, loop.nowMillis());
    connection.pause(PauseReason.WRITE);
  }

  private void onWriteEnded() {
    if (paths.hasWrites()) {
      return;
    }
    hasGivenUp = false;
    Held pending = held;
    if (pending == null) {
      return;
    }
    loop.updateTime();
    long waitedMillis = Math.max(1, loop.nowMillis() - pending.sinceMillis);
    release();
    // the pause delayed later messages that go to the store, so charge it to the publisher's budget
    // for pauses (TIME_SHARE)
    if (paths.hasWrites()) {
      shareUsedUntilMillis =
          Math.max(shareUsedUntilMillis, loop.nowMillis()) + waitedMillis * TIME_SHARE;
    }
  }

  private void onTimeout() {
    loop.updateTime();
    hasGivenUp = true;
    release();
  }

  private void release() {
    Held pending = held;
    if (pending != null) {
      held = null;
      pending.timeout.cancel(false);
      pending.publish.run();
      connection.resume(PauseReason.WRITE);
    }
  }
}
