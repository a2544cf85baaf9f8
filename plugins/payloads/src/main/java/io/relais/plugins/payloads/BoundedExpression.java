package io.relais.plugins.payloads;

import com.dashjoin.jsonata.JException;
import com.dashjoin.jsonata.Jsonata;
import io.relais.rules.rule.Libraries;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A JSONata expression whose evaluation is limited by an [EvaluationBudget]. The budget is charged
/// for each step and for the size of each result. [GuardedFunctions] charge in advance where a
/// single call could produce a huge result.
///
/// Owner: one thread at a time. Limits: [#LENGTH_MAX] and [#DEPTH_MAX].
final class BoundedExpression implements Libraries.Expression {
  private static final int LENGTH_MAX = 4_096;
  private static final int DEPTH_MAX = 200;

  /// When an expression refers to the whole payload, the budget is charged the payload's size
  /// divided by this. Such a reference copies nothing and is common in loops.
  private static final int ROOT_DISCOUNT = 64;

  private final Jsonata parsed;
  private final Duration timeout;
  private final List<Pattern> patterns = new ArrayList<>();
  private final List<String> strings = new ArrayList<>();
  private EvaluationBudget budget;
  private @Nullable Object root;
  private long rootUnits;
  private long millis;
  private int depth;

  BoundedExpression(String text, Duration timeout) {
    if (text.length() > LENGTH_MAX) {
      throw new IllegalArgumentException("has more than 4,096 characters");
    }
    try {
      parsed = Jsonata.jsonata(text);
    } catch (RuntimeException | StackOverflowError e) {
      throw new IllegalArgumentException(
          "is not a JSONata expression: "
              + problem(e)
              + (text.matches("(?s).*(==|&&|\\|\\|).*")
                  ? ". Use '=' instead of '==', 'and' instead of '&&', and 'or' instead of '||'"
                  : ""),
          e);
    }
    if (parsed.getErrors() != null) {
      throw new IllegalArgumentException(
          "is not a JSONata expression: " + problem(parsed.getErrors().getFirst()));
    }
    this.timeout = timeout;
    budget = new EvaluationBudget(timeout);
    parsed.setValidateInput(false);
    parsed.setOutputConvertNulls(false);
    new GuardedFunctions(() -> budget, () -> millis).addTo(parsed);
  }

  @Override
  public @Nullable Object evaluate(@Nullable Object input, Map<String, ?> variables, long nowMillis)
      throws Unreadable {
    budget = new EvaluationBudget(timeout);
    millis = nowMillis;
    rootUnits = 0;
    root = copy(input);
    Jsonata.Frame frame = parsed.createFrame();
    variables.forEach(frame::bind);
    frame.setEvaluateEntryCallback((unused, context, unused2) -> onEntry(context));
    frame.setEvaluateExitCallback((unused, unused2, unused3, result) -> onExit(result));
    try {
      return budget.<@Nullable Object>withStack(
          () -> {
            depth = 0;
            patterns.clear();
            strings.clear();
            return copy(parsed.evaluate(root, frame));
          });
    } catch (OutOfMemoryError | LinkageError e) {
      throw e;
    } catch (RuntimeException | Error e) { // the library throws a plain Error for some arguments

      budget.throwIfExceeded("The expression");
      throw new Unreadable(Reason.EXPRESSION, "The expression failed: " + problem(e) + ".");
    } finally {
      root = null;
      patterns.clear();
      strings.clear();
    }
  }

  private void onEntry(@Nullable Object context) {
    budget.require(++depth <= DEPTH_MAX, "recurses too deeply");
    budget.spend(EvaluationBudget.STEP);
    precheckPatterns(context);
  }

  @SuppressWarnings("ReferenceEquality")
  private void onExit(@Nullable Object result) {
    depth--;
    if (result == root) {
      budget.spend(rootUnits / ROOT_DISCOUNT);
    } else {
      chargeForSize(result, 0);
      precheckPatterns(result);
    }
  }

  private void chargeForSize(@Nullable Object value, int level) {
    budget.require(level <= Trees.DEPTH_MAX, "produces a value that is nested too deeply");
    budget.spend(
        EvaluationBudget.VALUE + (value instanceof String text ? (long) text.length() : 0));
    if (value instanceof List<?> list) {
      list.forEach(element -> chargeForSize(element, level + 1));
    } else if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, member) -> {
            budget.spend(key.toString().length());
            chargeForSize(member, level + 1);
          });
    }
  }

  /// The JSONata library runs regular expressions without a time limit. So this method first runs
  /// each pattern against each string that the evaluation sees, and aborts if that exceeds the work
  /// limit for the message.
  private void precheckPatterns(@Nullable Object value) {
    if (value instanceof Pattern pattern && !patterns.contains(pattern)) {
      patterns.add(pattern);
      strings.forEach(text -> GuardedFunctions.matches(pattern, text, budget));
    } else if (value instanceof String text) {
      strings.add(text);
      patterns.forEach(pattern -> GuardedFunctions.matches(pattern, text, budget));
    }
  }

  /// Makes a deep copy that contains only JSON values. The library sometimes modifies its input,
  /// and its results can contain functions.
  private @Nullable Object copy(@Nullable Object value) {
    rootUnits += EvaluationBudget.VALUE;
    return switch (value) {
      case Map<?, ?> map -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        map.forEach((key, member) -> members.put(key.toString(), copy(member)));
        yield members;
      }
      case List<?> list -> {
        List<@Nullable Object> elements = new ArrayList<>(list.size());
        list.forEach(element -> elements.add(copy(element)));
        yield elements;
      }
      case BigDecimal number -> number.doubleValue();
      case Double number when !Double.isFinite(number) -> null;
      case String unused -> value;
      case Number unused -> value;
      case Boolean unused -> value;
      case null, default -> null;
    };
  }

  private static String problem(Throwable e) {
    if (e instanceof StackOverflowError) {
      return "it is nested too deeply";
    }
    String message =
        String.valueOf(e.getMessage())
            .replace("JSonataException ", "")
            .replaceAll(" ?\\{\\{\\w+}}", "");
    return e instanceof JException known && known.getLocation() > 0
        ? message + ", at character " + known.getLocation()
        : message;
  }
}
