package io.relais.node.extension;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The thread pool for calls to one method of one plugin extension, such as an authenticator. It
/// starts a new thread only if all existing threads are busy.
///
/// Owner: any thread. Limits: [#THREADS] concurrent calls, and [#WAITING_MAX] queued calls.
final class HookThreads extends ThreadPoolExecutor {
  private static final int THREADS = 64;
  private static final int WAITING_MAX = 100_000;

  private final AtomicInteger unfinished = new AtomicInteger();

  HookThreads(ThreadFactory factory) {
    super(1, THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(WAITING_MAX), factory);
    allowCoreThreadTimeOut(true);
  }

  @Override
  public synchronized void execute(Runnable call) {
    if (unfinished.get() >= getCorePoolSize() && getCorePoolSize() < THREADS) {
      setCorePoolSize(getCorePoolSize() + 1);
    }
    super.execute(call);
    unfinished.incrementAndGet();
  }

  @Override
  protected void afterExecute(Runnable call, @Nullable Throwable thrown) {
    unfinished.decrementAndGet();
  }
}
