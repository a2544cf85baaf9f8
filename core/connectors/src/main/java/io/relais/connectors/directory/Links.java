package io.relais.connectors.directory;

import io.relais.connectors.Remote;
import java.io.IOException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection pool that keeps the connections to a directory open between logins.
///
/// Owner: any thread. Limits: as many connections as there are threads querying at the same time.
public final class Links<L> implements AutoCloseable {
  /// A function that opens a connection, or uses one.
  public interface Step<A, R> {
    R apply(A given) throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(Links.class);

  /// The maximum idle time of a connection. Firewalls drop idle connections without notifying
  /// either side.
  private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private record Idle<L>(L link, long sinceNanos) {}

  private final Step<Remote, L> connect;
  private final Consumer<L> close;
  private final ConcurrentLinkedDeque<Idle<L>> idle = new ConcurrentLinkedDeque<>(); // newest first
  private volatile Remote remote; // changed only by probe(), which rotates the addresses
  private volatile boolean isClosed;

  public Links(Remote remote, Step<Remote, L> connect, Consumer<L> close) {
    this.remote = remote;
    this.connect = connect;
    this.close = close;
  }

  /// Runs a query on a pooled connection. If that connection fails, retries on a new one, because
  /// the server may have restarted.
  ///
  /// @param hasTime whether the login is still waiting, so that a retry is worthwhile
  public <T> T runQuery(Step<L, T> query, BooleanSupplier hasTime) throws IOException {
    L old = take();
    if (old != null) {
      try {
        return runQuery(old, query);
      } catch (IOException e) {
        closeIdle();
        if (!hasTime.getAsBoolean()) {
          throw e;
        }
        LOG.debug("An old connection to {} has failed, so Relais opens a new one", remote.url());
      }
    }
    return runQuery(connect.apply(remote), query);
  }

  private @Nullable L take() {
    for (Idle<L> pooled = idle.poll(); pooled != null; pooled = idle.poll()) {
      if (System.nanoTime() - pooled.sinceNanos < IDLE_NANOS_MAX) {
        return pooled.link;
      }
      close.accept(pooled.link);
    }
    return null;
  }

  private <T> T runQuery(L link, Step<L, T> query) throws IOException {
    T found;
    try {
      found = query.apply(link);
    } catch (IOException | RuntimeException e) {
      close.accept(link);
      throw e;
    }
    idle.push(new Idle<>(link, System.nanoTime()));
    if (isClosed) {
      closeIdle();
    }
    return found;
  }

  /// Checks the server on a separate connection. If the check takes nearly the whole login timeout,
  /// new connections try the next configured address first. Otherwise, one unresponsive server
  /// would hold up all logins.
  void probe(Step<L, ?> query) throws IOException {
    Remote tried = remote;
    long beganNanos = System.nanoTime();
    try {
      L link = connect.apply(tried);
      try {
        query.apply(link);
      } finally {
        close.accept(link);
      }
    } finally {
      if (System.nanoTime() - beganNanos >= tried.timeout().toNanos() * 9 / 10) {
        remote = tried.rotated();
        closeIdle();
      }
    }
  }

  private void closeIdle() {
    for (Idle<L> pooled = idle.poll(); pooled != null; pooled = idle.poll()) {
      close.accept(pooled.link);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    closeIdle();
  }
}
