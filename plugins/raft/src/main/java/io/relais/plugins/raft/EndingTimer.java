package io.relais.plugins.raft;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A timer that has a thread only while it has tasks. It replaces Ratis's eight timers, whose
/// threads would run until the JVM exits.
///
/// Owner: any thread.
final class EndingTimer extends Timer {
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("relais-log-timer").factory());

  EndingTimer() {
    super(true);
    cancel(); // stops the thread that the superclass has started
    threads.setKeepAliveTime(1, TimeUnit.SECONDS);
    threads.allowCoreThreadTimeOut(true);
  }

  /// This is the only `Timer` method that Ratis calls.
  @Override
  public void schedule(TimerTask task, long delayMillis) {
    threads.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
  }
}
