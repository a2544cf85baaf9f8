package io.relais.node.extension;

import io.relais.connectors.Remote;
import io.relais.rules.LastError;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import io.relais.spi.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the code of one plugin on dedicated threads with a timeout, and counts failures. An event
/// loop therefore never runs plugin code or waits for it. Each method of each extension has its own
/// thread pool, so a slow method does not delay the others.
///
/// Owner: any thread. Limits: those of [HookThreads]. The timeout includes the time that a call is
/// queued.
public final class PluginGuard implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PluginGuard.class);
  private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /// The timeout for calls that no client is waiting for: opening an extension, and the calls to a
  /// sink.
  static final Duration SLOW_CALL_TIMEOUT = Duration.ofMinutes(1);

  /// Signals that the plugin threw an exception or did not respond. The message names the plugin.
  static final class PluginFailedException extends IOException {
    private static final long serialVersionUID = 1;

    PluginFailedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  private record Hook(Class<?> extension, String method) {}

  private final String name;
  private final ClassLoader loader;
  private final ThreadFactory factory;
  private final Map<Hook, HookThreads> threads = new ConcurrentHashMap<>();
  private final ScheduledThreadPoolExecutor timer;
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong timeouts = new AtomicLong();
  private volatile @Nullable LastError lastError;
  final Clock clock = Clock.SYSTEM;
  private final Interval warnings = new Interval(clock, WARNING_INTERVAL);

  PluginGuard(String name, ClassLoader loader) {
    this.name = name;
    this.loader = loader;
    factory = Thread.ofPlatform().daemon().name("relais-plugin-" + name + "-", 1).factory();
    timer = new ScheduledThreadPoolExecutor(1, factory, new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
  }

  /// Calls plugin code without blocking.
  ///
  /// @param operation the name to use in messages, such as `mayPublish`
  /// @param expected an exception type that counts as a normal response of the plugin, not as a
  ///   failure
  /// @return a future with the result. It may fail with an `expected` exception or with
  ///   [PluginFailedException]
  <T> CompletableFuture<T> call(
      Object extension,
      String operation,
      Duration limit,
      Callable<T> code,
      Class<? extends Exception> expected) {
    var answer = new CompletableFuture<T>();
    try {
      Future<?> running =
          threadsOf(new Hook(extension.getClass(), operation))
              .submit(() -> run(operation, code, expected, answer));
      Future<?> watch =
          timer.schedule(
              () -> {
                if (!answer.isDone()) {
                  answer.completeExceptionally(
                      recordFailure(
                          timeouts,
                          "%s did not respond within %s"
                              .formatted(operation, Units.duration(limit)),
                          null));
                  running.cancel(true);
                }
              },
              limit.toMillis(),
              TimeUnit.MILLISECONDS);
      answer.whenComplete(
          (unused, unused2) -> {
            watch.cancel(false);
            if (answer.isCancelled()) {
              running.cancel(true);
            }
          });
    } catch (RejectedExecutionException e) {
      answer.completeExceptionally(
          timer.isShutdown()
              ? new PluginFailedException("The node is stopping", e)
              : recordFailure(timeouts, "too many calls are waiting", null));
    }
    return answer;
  }

  private HookThreads threadsOf(Hook hook) {
    HookThreads pool = threads.computeIfAbsent(hook, unused -> new HookThreads(factory));
    if (timer.isShutdown()) {
      pool.shutdown();
    }
    return pool;
  }

  private <T> void run(
      String operation,
      Callable<T> code,
      Class<? extends Exception> expected,
      CompletableFuture<T> answer) {
    Thread.currentThread().setContextClassLoader(loader);
    try {
      answer.complete(Objects.requireNonNull(code.call(), "it returned null"));
    } catch (Throwable e) {
      // catch errors too, such as a missing class or a stack overflow in the plugin
      if (!answer.isDone()) {
        answer.completeExceptionally(expected.isInstance(e) ? e : onThrown(operation, e));
      }
    }
  }

  /// Calls plugin code and waits for the result. If this thread is interrupted, the call is
  /// interrupted too.
  ///
  /// @throws IOException a [PluginFailedException], or the plugin's own `IOException`, which is not
  ///   counted as a failure
  <T> T await(String operation, Duration limit, Callable<T> code)
      throws IOException, InterruptedException {
    CompletableFuture<T> answer = call(this, operation, limit, code, IOException.class);
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw (IOException) Objects.requireNonNull(e.getCause());
    } finally {
      answer.cancel(true);
    }
  }

  /// Gets a descriptive string from a plugin's settings record, such as its address. Unlike other
  /// calls to plugins, this runs on the calling thread, because the record must respond
  /// immediately.
  String describe(String operation, Supplier<String> code) {
    try {
      return String.valueOf(code.get());
    } catch (RuntimeException | LinkageError e) {
      return String.valueOf(onThrown(operation, e).getMessage());
    }
  }

  /// Closes an extension, and waits up to a few seconds for it to close.
  void close(AutoCloseable extension) {
    // A sink's thread is stopped by an interrupt. Clear it for now, so that the wait below works.
    boolean wasInterrupted = Thread.interrupted();
    try {
      await(
          "close",
          CLOSE_TIMEOUT,
          () -> {
            extension.close();
            return true;
          });
    } catch (IOException e) {
      LOG.debug("An extension of {} did not close", name, e);
    } catch (InterruptedException unused) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Records an exception that the plugin threw.
  PluginFailedException onThrown(String operation, Throwable thrown) {
    return recordFailure(failures, "%s threw %s".formatted(operation, thrown), thrown);
  }

  private PluginFailedException recordFailure(
      AtomicLong counter, String problem, @Nullable Throwable cause) {
    LastError now =
        LastError.now(Remote.oneLine("The plugin %s failed: %s".formatted(name, problem)));
    lastError = now;
    counter.incrementAndGet();
    if (warnings.tryStart()) {
      // log on another thread, because the caller may be an event loop
      timer.execute(() -> LOG.warn(now.message(), cause));
    }
    return new PluginFailedException(now.message(), cause);
  }

  public String name() {
    return name;
  }

  ClassLoader loader() {
    return loader;
  }

  public long failures() {
    return failures.get();
  }

  public long timeouts() {
    return timeouts.get();
  }

  public @Nullable LastError lastError() {
    return lastError;
  }

  /// Interrupts running calls. A call that ignores the interrupt keeps its thread, which is a
  /// daemon thread.
  @Override
  public void close() {
    timer.shutdownNow();
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    threads.values().forEach(HookThreads::shutdownNow);
    if (!wasInterrupted) {
      // clear the interrupt, in case the caller is one of the threads that were just interrupted
      var unused = Thread.interrupted();
    }
  }
}
