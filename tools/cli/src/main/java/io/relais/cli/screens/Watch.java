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

/// Asks for the status of a group again and again, so that no key waits for a host.
///
/// Owner: its thread. Others read the last status, and stop it.
final class Watch {
  static final String NOT_YET_KNOWN = "...";
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /// Longer, because each refused login or sudo is noted on the host.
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
      } catch (IOException | RuntimeException e) { // an old status must not look current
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

  /// @param timeout how long to wait until its connections are closed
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
