package io.relais.plugins.payloads;

import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The remaining work that an expression or a schema may do for one message. One unit of work is
/// roughly one character, or two bytes of memory. The count is deterministic, so it is the same on
/// every node.
///
/// The timeout is only a last resort, and starts only after [#UNTIMED_UNITS] units. Typical work
/// finishes before that, so a process pause does not make a message fail.
///
/// Owner: the evaluating thread.
final class EvaluationBudget {
  static final int STEP = 50;
  static final int VALUE = 16;
  private static final long STACK_BYTES = 64 << 20;
  private static final long UNITS_MAX = 16_000_000;
  private static final long UNTIMED_UNITS = 100_000;
  private static final long CHECK_INTERVAL_UNITS = 1_000;

  /// Aborts the work from inside a library, which may wrap this exception. So call
  /// [#throwIfExceeded] after any failure.
  private static final class BudgetExceededException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BudgetExceededException() {
      super(null, null, false, false);
    }
  }

  private final Duration timeout;
  private long spent;
  private long nextCheckUnits = UNTIMED_UNITS;
  private long deadlineNanos;
  private @Nullable String excess;

  EvaluationBudget(Duration timeout) {
    this.timeout = timeout;
  }

  void spend(long units) {
    spent += Math.min(units, UNITS_MAX + 1);
    if (spent > nextCheckUnits) {
      require(spent <= UNITS_MAX, "needs too many steps or too much memory");
      if (nextCheckUnits == UNTIMED_UNITS) {
        deadlineNanos = System.nanoTime() + timeout.toNanos();
      }
      nextCheckUnits = spent + CHECK_INTERVAL_UNITS;
      require(
          System.nanoTime() - deadlineNanos < 0, "takes longer than telemetry.payloads.timeout");
    }
  }

  void require(boolean condition, String problem) {
    if (!condition) {
      excess = problem;
      throw new BudgetExceededException();
    }
  }

  void throwIfExceeded(String subject) throws Unreadable {
    if (excess != null) {
      throw new Unreadable(Reason.TOO_LARGE, subject + " " + excess + ".");
    }
  }

  /// Returns a matcher that charges one unit per character access, because a regular expression can
  /// examine the same character billions of times.
  Matcher matcher(Pattern pattern, String text) {
    return pattern.matcher(
        new CharSequence() {
          @Override
          public char charAt(int index) {
            spend(1);
            return text.charAt(index);
          }

          @Override
          public int length() {
            return text.length();
          }

          @Override
          public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
          }

          @Override
          public String toString() {
            return text;
          }
        });
  }

  /// Runs the work, and reruns it on a thread with a large stack if it overflows the stack. Java's
  /// regular expressions recurse for each repetition of a group, as in `(.|\n)*`.
  <T extends @Nullable Object> T withStack(Supplier<T> work) {
    try {
      return work.get();
    } catch (StackOverflowError unused) {
      try {
        return CompletableFuture.supplyAsync(
                work,
                task ->
                    Thread.ofPlatform()
                        .daemon()
                        .name("relais-pattern")
                        .stackSize(STACK_BYTES)
                        .start(task))
            .join();
      } catch (CompletionException e) {
        require(
            !(e.getCause() instanceof StackOverflowError),
            "repeats a group too often for this string; use [\\s\\S]* instead of (.|\\n)*");
        throw e.getCause() instanceof RuntimeException cause ? cause : e;
      }
    }
  }
}
