package io.relais.manager.installation;

import io.relais.api.ApiFailure;
import io.relais.manager.group.Dialog;
import io.relais.manager.group.Group;
import io.relais.manager.group.Home;
import io.relais.manager.group.PlanDeclinedException;
import io.relais.manager.host.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Runs, displays and logs the steps of a manager command, such as starting a node. A dry run only
/// displays them, so the plan and the real work come from the same code.
///
/// Owner: any thread.
public final class Steps {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final long LOG_BYTES_MAX = 4 << 20;

  public interface Action {
    void run() throws IOException;
  }

  public interface Work {
    void on(Installation node) throws IOException;
  }

  public interface Condition {
    boolean holds() throws IOException;
  }

  public final boolean isDry;
  public final Dialog dialog;
  public final ManagerEnvironment environment;
  private final Path log;
  private boolean canLog = true;

  public Steps(Dialog dialog, Path log, boolean isDry, ManagerEnvironment environment) {
    this.environment = environment;
    this.dialog = dialog;
    this.log = log;
    this.isDry = isDry;
  }

  /// Runs one step. It needs no timeout, because every action is limited by the timeout of its
  /// script, its API call, or [#await].
  public void step(String title, Action action) throws IOException {
    dialog.stepStarted(title);
    if (isDry) {
      return;
    }
    log(title);
    long startNanos = System.nanoTime();
    boolean succeeded = false;
    try {
      action.run();
      succeeded = true;
    } catch (IOException | ApiFailure e) {
      log("failed: " + title + ": " + e.getMessage());
      throw new IOException(title + ": " + e.getMessage(), e);
    } finally {
      dialog.stepEnded(title, succeeded, Duration.ofNanos(System.nanoTime() - startNanos));
    }
  }

  /// Runs a step that changes nothing. Such a step also runs in a dry run.
  public void runReadOnly(String title, Action action) throws IOException {
    step(title, action);
    if (isDry) {
      action.run();
    }
  }

  public void step(Installation node, String title, Action action) throws IOException {
    step(node.name() + ": " + title, action);
  }

  /// Shows a plan, and asks the user to approve it unless this is a dry run.
  public void approve(List<String> plan) throws PlanDeclinedException {
    if (isDry) {
      plan.forEach(dialog::report);
    } else if (dialog.approves(plan)) {
      plan.forEach(this::log);
    } else {
      throw new PlanDeclinedException();
    }
  }

  /// Runs `work` on all instances in parallel, and reports all failures together.
  public void each(List<Installation> all, Work work) throws IOException {
    each(all, Installation::name, work);
  }

  /// @param names what the error message calls each instance
  public void each(List<Installation> all, Function<Installation, String> names, Work work)
      throws IOException {
    Map<String, StringJoiner> failures = new LinkedHashMap<>(); // instance names, by error message

    try (ExecutorService threads = Executors.newFixedThreadPool(isDry ? 1 : Group.INSTANCES_MAX)) {
      List<Future<Boolean>> running =
          all.stream()
              .map(
                  node ->
                      threads.submit(
                          () -> {
                            work.on(node);
                            return true;
                          }))
              .toList();
      for (int i = 0; i < all.size(); i++) {
        try {
          running.get(i).get();
        } catch (ExecutionException e) {
          String name = names.apply(all.get(i));
          failures.computeIfAbsent(message(name, e), _ -> new StringJoiner(", ")).add(name);
        } catch (InterruptedException _) {
          throw Programs.interrupted();
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException(
          failures.entrySet().stream()
              .map(failure -> failure.getValue() + ": " + failure.getKey())
              .collect(Collectors.joining("\n")));
    }
  }

  private static String message(String name, ExecutionException failure) {
    Throwable cause = failure.getCause();
    if (!(cause instanceof IOException || cause instanceof ApiFailure)) {
      throw new IllegalStateException("The work on " + name + " failed", cause);
    }
    return String.valueOf(cause.getMessage()).replaceFirst("^" + Pattern.quote(name) + ":? ", "");
  }

  /// @return false on timeout
  public boolean await(Duration limit, Condition condition) throws IOException {
    long end = environment.nanos() + limit.toNanos();
    while (!condition.holds()) {
      if (environment.nanos() - end > 0) {
        return false;
      }
      pause(POLL_INTERVAL);
    }
    return true;
  }

  public void pause(Duration time) throws IOException {
    try {
      environment.pause(time);
    } catch (InterruptedException _) {
      throw Programs.interrupted();
    }
  }

  public synchronized void log(String line) {
    if (isDry || !canLog) {
      return;
    }
    try {
      if (Files.size(Home.touch(log)) > LOG_BYTES_MAX) {
        Files.move(log, log.resolveSibling("log.1"), StandardCopyOption.REPLACE_EXISTING);
      }
      Files.writeString(
          Home.touch(log),
          Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line + "\n",
          StandardOpenOption.APPEND);
    } catch (IOException e) { // a logging failure must not abort an upgrade
      canLog = false;
      dialog.report("warning: cannot write the log: " + e);
    }
  }
}
