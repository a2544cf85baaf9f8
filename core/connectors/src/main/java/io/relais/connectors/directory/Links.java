package io.relais.connectors.directory;

import io.relais.connectors.Remote;
import io.relais.connectors.directory.Directory.Finding;
import io.relais.connectors.directory.Directory.Link;
import java.io.IOException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the connections to a directory open between logins.
///
/// Owner: any thread. Limits: as many connections as threads that ask at the same time.
final class Links implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Links.class);

  /// Firewalls forget quiet connections without telling either side.
  private static final long IDLE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private record Idle(Link link, long sinceNanos) {}

  private final Directory directory;
  private final ConcurrentLinkedDeque<Idle> idle = new ConcurrentLinkedDeque<>(); // newest first
  private volatile Remote remote; // only the probe changes it
  private volatile boolean isClosed;

  Links(Directory directory) {
    this.directory = directory;
    remote = directory.remote();
  }

  /// If an old connection fails, this tries a new one, because the server may have restarted.
  ///
  /// @param hasTime whether the login still waits
  Finding ask(String username, String clientId, String password, BooleanSupplier hasTime)
      throws IOException {
    Link old = take();
    if (old != null) {
      try {
        return ask(old, username, clientId, password);
      } catch (IOException e) {
        closeIdle();
        if (!hasTime.getAsBoolean()) {
          throw e;
        }
        LOG.debug(
            "An old connection to {} has failed, so Relais opens a new one",
            directory.remote().url());
      }
    }
    return ask(directory.connect(remote), username, clientId, password);
  }

  private @Nullable Link take() {
    for (Idle one = idle.poll(); one != null; one = idle.poll()) {
      if (System.nanoTime() - one.sinceNanos < IDLE_NANOS_MAX) {
        return one.link;
      }
      one.link.close();
    }
    return null;
  }

  private Finding ask(Link link, String username, String clientId, String password)
      throws IOException {
    Finding found;
    try {
      found = link.ask(username, clientId, password);
    } catch (IOException | RuntimeException e) {
      link.close();
      throw e;
    }
    idle.push(new Idle(link, System.nanoTime()));
    if (isClosed) {
      closeIdle();
    }
    return found;
  }

  /// Checks the server with a connection of its own. If that takes about as long as a login may,
  /// new connections begin with the next address. Otherwise, a silent server would hold them all
  /// up.
  void probe() throws IOException {
    Remote tried = remote;
    long beganNanos = System.nanoTime();
    try {
      Link link = directory.connect(tried);
      try {
        link.probe();
      } finally {
        link.close();
      }
    } finally {
      if (System.nanoTime() - beganNanos >= tried.timeout().toNanos() * 9 / 10) {
        remote = tried.rotated();
        closeIdle();
      }
    }
  }

  private void closeIdle() {
    for (Idle one = idle.poll(); one != null; one = idle.poll()) {
      one.link.close();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    closeIdle();
  }
}
