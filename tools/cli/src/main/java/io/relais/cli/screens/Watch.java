package io.relais.cli.screens;

import io.relais.manager.GroupStatus;
import io.relais.manager.ManagedGroup;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Polls the status of a managed broker's nodes in the background, so that the UI never waits for a
/// host.
///
/// Owner: the polling thread. Other threads may read the latest status and call [#stop].
final class Watch {
  static final String NOT_YET_KNOWN = "...";
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /// The polling interval while an instance reports a problem. It is longer than [#PAUSE], because
  /// the host logs every failed login or sudo attempt.
  private static final Duration PAUSE_AFTER_PROBLEM = Duration.ofSeconds(15);

  private final GroupFiles files;
  private final Thread thread;
  private volatile GroupStatus status;
  private volatile boolean isStopped;

  Watch(GroupFiles files, Supplier<ManagedGroup> opener) {
    this.files = files;
    status = fromFile();
    thread = Thread.ofPlatform().daemon().name("relais-watch").start(() -> run(opener));
  }

  private GroupStatus fromFile() {
    try {
      Group group = files.read();
      return new GroupStatus(
          files.name(),
          group.provider(),
          group.instances().stream()
              .map(
                  instance ->
                      new GroupStatus.Entry(
                          instance.name(), NOT_YET_KNOWN, null, null, "", null, 0, null))
              .toList(),
          null);
    } catch (IOException e) {
      return failed(e);
    }
  }

  private GroupStatus failed(Exception e) {
    return new GroupStatus(files.name(), null, List.of(), Progress.message(e));
  }

  private void run(Supplier<ManagedGroup> opener) {
    while (!isStopped) {
      try (ManagedGroup group = opener.get()) {
        while (!isStopped && group.group().equals(files.read())) {
          status = group.status();
          pause(
              status.instances().stream().allMatch(instance -> instance.problem() == null)
                  ? PAUSE
                  : PAUSE_AFTER_PROBLEM);
        }
      } catch (IOException | RuntimeException e) { // do not keep showing a stale status
        status = failed(e);
        pause(PAUSE);
      }
    }
  }

  private void pause(Duration time) {
    try {
      TimeUnit.MILLISECONDS.sleep(isStopped ? 0 : time.toMillis());
    } catch (InterruptedException _) {
      isStopped = true;
    }
  }

  GroupStatus status() {
    return status;
  }

  /// @param timeout how long to wait for the polling thread to close its connections
  void stop(Duration timeout) {
    isStopped = true;
    thread.interrupt();
    try {
      var _ = thread.join(timeout);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
