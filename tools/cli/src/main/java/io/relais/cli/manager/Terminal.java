package io.relais.cli.manager;

import io.relais.manager.group.Dialog;
import java.io.Console;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Prints the manager's steps, one per line. On a terminal, the last line also shows the steps that
/// are currently running.
///
/// Owner: guarded by this object's lock.
final class Terminal implements Dialog {
  private static final String CLEAR_LINE = "\r\033[K";
  private static final int WIDTH = 78;

  /// How the steps of a manager command are printed: as the plan of a dry run, as live progress, or
  /// not at all.
  enum Shows {
    PLAN,
    PROGRESS,
    NOTHING
  }

  private final PrintWriter out;
  private final Shows shows;
  private final boolean mayAsk;
  private final UnaryOperator<String> complete;
  private final @Nullable Console console = console();
  private final Set<String> running = new LinkedHashSet<>();
  private final Map<String, String> answers = new HashMap<>();
  private int done;
  private boolean hasEnded;

  /// @param complete is applied to each message, see [QuotedCommands]
  Terminal(PrintWriter out, Shows shows, boolean mayAsk, UnaryOperator<String> complete) {
    this.complete = complete;
    this.out = out;
    this.shows = shows;
    this.mayAsk = mayAsk;
  }

  Terminal(PrintWriter out, Shows shows, boolean mayAsk) {
    this(out, shows, mayAsk, UnaryOperator.identity());
  }

  /// Returns the console, or null if there is no terminal.
  static @Nullable Console console() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).orElse(null);
  }

  @Override
  public synchronized void stepStarted(String step) {
    if (shows == Shows.PLAN) {
      report("%3d. %s".formatted(++done, step));
    } else if (shows == Shows.PROGRESS) {
      running.add(step);
      print("");
    }
  }

  @Override
  public synchronized void stepEnded(String step, boolean succeeded, Duration took) {
    if (running.remove(step)) {
      done += succeeded ? 1 : 0;
      report(
          String.format(
              Locale.ROOT,
              "%-6s %s (%.1f s)",
              succeeded ? "done" : "FAILED",
              step,
              took.toMillis() / 1e3));
    }
  }

  @Override
  public synchronized void report(String line) {
    print(complete.apply(line) + "\n");
  }

  @Override
  public boolean approves(List<String> plan) {
    report("\n" + String.join("\n", plan) + "\n");
    if (!mayAsk) {
      return true;
    }
    if (console == null) {
      report("Without a terminal, confirm this plan with --yes.");
      return false;
    }
    return String.valueOf(console.readLine("Apply this plan? [y/N] ")).strip().matches("(?i)y|yes");
  }

  /// Prints a final line and suppresses all later output. Steps that fail because of Ctrl-C must
  /// not appear below that line.
  synchronized void endWith(String line) {
    running.clear();
    report(line);
    hasEnded = true;
  }

  private void print(String lines) {
    if (hasEnded) {
      return;
    }
    if (console == null || shows != Shows.PROGRESS) {
      out.print(lines);
    } else {
      String now = running.isEmpty() ? "" : "...    " + String.join(", ", running);
      out.print(CLEAR_LINE + lines + now.substring(0, Math.min(WIDTH, now.length())));
    }
    out.flush();
  }

  /// Returns the number of steps that have succeeded or, in a dry run, that have been listed.
  synchronized int steps() {
    return done;
  }

  @Override
  public @Nullable String sudoPassword() {
    return secret("RELAIS_SUDO_PASSWORD", "Password for sudo on the hosts: ");
  }

  @Override
  public @Nullable String adminPassword() {
    return secret("RELAIS_PASSWORD", "Password for admin: ");
  }

  private @Nullable String secret(String variable, String prompt) {
    // Lock `answers` rather than `this`, because the Ctrl-C handler needs the lock of `this` while
    // a prompt is waiting for input.
    synchronized (answers) {
      String known = answers.getOrDefault(variable, System.getenv(variable));
      if (known != null || console == null || !mayAsk) {
        return known;
      }
      answers.put(
          variable,
          new String(
              Objects.requireNonNullElse(
                  console.readPassword("%s%s", CLEAR_LINE, prompt), new char[0])));
      return answers.get(variable);
    }
  }
}
