package io.relais.cli.screens;

import io.relais.api.ApiFailure;
import io.relais.cli.screens.Dialogs.BackException;
import io.relais.cli.screens.Tty.Row;
import io.relais.cli.screens.Tty.Style;
import io.relais.manager.group.Dialog;
import io.relais.manager.group.InvalidInputException;
import io.relais.manager.group.PlanDeclinedException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Runs a task on another thread, displays its steps, and forwards its prompts to the user.
///
/// Owner: the rows are guarded by this object's lock. Only the thread that calls [#run] uses the
/// terminal.
///
/// Limits: keeps the last 1,000 rows.
final class Progress implements Dialog {
  private static final int ROWS_MAX = 1_000;

  enum Kind {
    /// A dry run, whose steps are shown as a numbered list.
    PLAN,
    /// A change, which the user can abort only with Ctrl-C.
    CHANGE,
    /// A read-only task, from which the user can go back at any time.
    LOOK
  }

  private final Dialogs dialogs;
  private final String title;
  private final Kind kind;
  private final Map<Text, String> passwords;
  private final Map<Text, Optional<String>> answers = new ConcurrentHashMap<>();
  // Prompts that wait for the UI thread. A thread blocks until its prompt is answered, so the queue
  // holds at most one per thread.
  private final Queue<FutureTask<?>> pendingPrompts = new ConcurrentLinkedQueue<>();
  private final Deque<Row> rows = new ArrayDeque<>();
  private final Map<String, Long> startNanosByStep = new LinkedHashMap<>();
  private int planned;
  private volatile boolean isShown;

  /// @param passwords the sudo and admin passwords that have worked for this managed broker. A
  ///   successful task adds the passwords that it used
  Progress(Dialogs dialogs, String title, Kind kind, Map<Text, String> passwords) {
    this.dialogs = dialogs;
    this.title = title;
    this.kind = kind;
    this.passwords = passwords;
  }

  /// @throws IOException if the task fails. The error message is then also appended to the rows
  <T> T run(Callable<T> work) throws IOException {
    var task = new FutureTask<>(work);
    isShown = true;
    Thread.ofPlatform().daemon().name("relais-work").start(task);
    try {
      while (!task.isDone()) {
        dialogs.follow(
            title,
            this::current,
            kind == Kind.LOOK,
            () -> task.isDone() || !pendingPrompts.isEmpty());
        Optional.ofNullable(pendingPrompts.poll()).ifPresent(FutureTask::run);
      }
    } finally {
      isShown = false;
      task.cancel(true);
    }
    if (task.state() == Future.State.SUCCESS) {
      answers.forEach(
          (question, answer) -> answer.ifPresent(password -> passwords.put(question, password)));
      return task.resultNow();
    }
    passwords.clear();
    Throwable failure = task.exceptionNow();
    if (failure instanceof PlanDeclinedException) {
      throw new BackException();
    }
    if (!(failure instanceof IOException
        || failure instanceof ApiFailure
        || failure instanceof InvalidInputException)) {
      throw new IllegalStateException(title + " has failed", failure);
    }
    add("\n" + dialogs.withMenuLabels(message(failure)), Style.BAD);
    throw new IOException(message(failure), failure);
  }

  /// Returns the text to display for a failure. Includes the type of a file system exception,
  /// because its message may be only the file name.
  static String message(Throwable failure) {
    return failure instanceof FileSystemException || failure.getMessage() == null
        ? failure.toString()
        : failure.getMessage();
  }

  synchronized List<Row> rows() {
    return new ArrayList<>(rows);
  }

  private synchronized List<Row> current() {
    List<Row> all = rows();
    startNanosByStep.forEach(
        (step, startNanos) ->
            all.add(
                new Row(
                    line("...", step, Duration.ofNanos(System.nanoTime() - startNanos)),
                    Style.STRONG)));
    return all.isEmpty() ? dialogs.rows(Text.WAIT) : all;
  }

  private String line(String state, String step, Duration took) {
    return "%-6s %s (%s s)".formatted(state, Phrases.in(dialogs.language, step), took.toSeconds());
  }

  synchronized void add(String lines, Style style) {
    rows.addAll(Row.of(lines, style));
    while (rows.size() > ROWS_MAX) {
      rows.removeFirst();
    }
  }

  @Override
  public synchronized void stepStarted(String step) {
    if (kind == Kind.PLAN) {
      add("%3s. %s".formatted(++planned, Phrases.in(dialogs.language, step)), Style.PLAIN);
    } else {
      startNanosByStep.put(step, System.nanoTime());
    }
  }

  @Override
  public synchronized void stepEnded(String step, boolean succeeded, Duration took) {
    if (startNanosByStep.remove(step) != null) {
      add(
          line(dialogs.translate(succeeded ? Text.STEP_DONE : Text.STEP_FAILED), step, took),
          succeeded ? Style.PLAIN : Style.BAD);
    }
  }

  @Override
  public void report(String line) {
    add(
        kind == Kind.LOOK ? line : Phrases.in(dialogs.language, line),
        line.startsWith("warning: ") ? Style.WARNING : Style.PLAIN);
  }

  @Override
  public boolean approves(List<String> plan) {
    return ask(() -> {
          dialogs.confirm(
              title,
              plan.stream().map(line -> new Row(Phrases.in(dialogs.language, line))).toList(),
              Text.RUN_PLAN);
          return true;
        })
        .isPresent();
  }

  @Override
  public @Nullable String sudoPassword() {
    return secret("RELAIS_SUDO_PASSWORD", Text.SUDO_PASSWORD);
  }

  @Override
  public @Nullable String adminPassword() {
    return secret("RELAIS_PASSWORD", Text.ADMIN_PASSWORD);
  }

  /// Returns a password, prompting only once for all hosts. Background tasks get only a password
  /// that has already worked, because repeating a wrong password can lock the account.
  private @Nullable String secret(String variable, Text question) {
    String known = passwords.get(question);
    if (known != null || !isShown) {
      return known;
    }
    return answers
        .computeIfAbsent(
            question,
            _ ->
                Optional.ofNullable(System.getenv(variable))
                    .or(() -> ask(() -> dialogs.askSecret(title, question))))
        .orElse(null);
  }

  /// Runs a dialog on the UI thread and waits for the result, which is empty if the user goes back.
  private <T> Optional<T> ask(Callable<T> dialog) {
    var prompt = new FutureTask<>(dialog);
    pendingPrompts.add(prompt);
    try {
      return Optional.of(prompt.get());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof BackException)) {
        throw new IllegalStateException("Cannot ask the user", e);
      }
    }
    return Optional.empty();
  }
}
