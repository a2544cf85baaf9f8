package io.relais.plugins.payloads;

import com.dashjoin.jsonata.Functions;
import com.dashjoin.jsonata.JException;
import com.dashjoin.jsonata.Jsonata;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces the JSONata functions that could produce a huge result from small arguments, and the
/// functions whose result would differ between nodes. Also repairs `$sort`.
///
/// Owner: the owner of its expression.
final class GuardedFunctions {
  private static final int MATCH_UNITS = 10 * EvaluationBudget.VALUE;
  private static final Pattern WIDE = Pattern.compile(",[^\\]]*\\d{3}");

  private final Supplier<EvaluationBudget> budget;
  private final LongSupplier millis;

  GuardedFunctions(Supplier<EvaluationBudget> budget, LongSupplier millis) {
    this.budget = budget;
    this.millis = millis;
  }

  void addTo(Jsonata to) {
    guard(to, "pad", "pad", "<s-ns?:s>", args -> size(args, 1) * (1 + size(args, 2)));
    guard(to, "join", "join", "<a<s>s?:s>", args -> size(args, 0) * size(args, 1));
    guard(to, "split", "split", "<s-(sf)n?:a<s>>", this::matches);
    guard(to, "replace", "replace", "<s-(sf)(sf)n?:s>", this::replacing);
    guard(to, "round", "round", "<n-n?:n>", args -> size(args, 1) * size(args, 1));
    guard(
        to,
        "formatInteger",
        "formatInteger",
        "<n-s:s>",
        args -> text(args, 1).matches("[iI].*") ? size(args, 0) : 0);
    guard(to, "fromMillis", "dateTimeFromMillis", "<n-s?s?:s>", args -> picture(text(args, 1)));
    to.registerFunction("sort", new Jsonata.JFunction((unused, args) -> sort(args), "<af?:a>"));
    to.registerFunction(
        "millis", new Jsonata.JFunction((unused, unused2) -> millis.getAsLong(), "<:n>"));
    to.registerFunction(
        "now",
        new Jsonata.JFunction(
            (unused, args) -> {
              budget.get().spend((long) picture(text(args, 0)));
              return Functions.dateTimeFromMillis(
                  millis.getAsLong(), (String) at(args, 0), (String) at(args, 1));
            },
            "<s?s?:s>"));
    for (String name : List.of("eval", "random", "shuffle")) {
      to.registerFunction(
          name,
          new Jsonata.JFunction(
              (unused, unused2) -> {
                throw new JException("$" + name + " is not available in rules");
              },
              null));
    }
  }

  private void guard(
      Jsonata to, String name, String method, String signature, ToDoubleFunction<List<?>> units) {
    to.registerFunction(
        name,
        new Jsonata.JFunction(name, signature, Functions.class, null, method) {
          @Override
          @SuppressWarnings("rawtypes")
          public Object call(Object input, List args) {
            budget.get().spend((long) units.applyAsDouble(args));
            return super.call(input, args);
          }
        });
  }

  private static @Nullable Object sort(List<?> args) throws Throwable {
    Object isAfter = at(args, 1);
    List<?> values = (List<?>) at(args, 0);
    return values == null || isAfter == null
        ? Functions.sort(values, null)
        : sorted(values, isAfter);
  }

  /// A stable merge sort. The library passes the function to Java's sort, which fails on equal
  /// values, because the function cannot say that two values are equal.
  private static List<?> sorted(List<?> values, Object isAfter) throws Throwable {
    if (values.size() < 2) {
      return values;
    }
    List<?> left = sorted(values.subList(0, values.size() / 2), isAfter);
    List<?> right = sorted(values.subList(values.size() / 2, values.size()), isAfter);
    List<Object> merged = new ArrayList<>(values.size());
    int taken = 0; // from `right`
    for (Object next : left) {
      while (taken < right.size()
          && Boolean.TRUE.equals(
              Functions.toBoolean(
                  Functions.funcApply(isAfter, Arrays.asList(next, right.get(taken)))))) {
        merged.add(right.get(taken++));
      }
      merged.add(next);
    }
    merged.addAll(right.subList(taken, right.size()));
    return merged;
  }

  /// Counts the matches, and charges the budget for finding them.
  static long matches(Pattern pattern, String text, EvaluationBudget budget) {
    long count = 0;
    budget.spend(1);
    for (Matcher match = budget.matcher(pattern, text); match.find(); count++) {
      budget.spend(MATCH_UNITS);
      for (int group = 1; group <= match.groupCount(); group++) {
        budget.spend((long) EvaluationBudget.VALUE + match.end(group) - match.start(group));
      }
    }
    return count;
  }

  private double matches(List<?> args) {
    return (double)
        matches(
            at(args, 1) instanceof Pattern given
                ? given
                : Pattern.compile(text(args, 1), Pattern.LITERAL),
            text(args, 0),
            budget.get());
  }

  private double replacing(List<?> args) {
    // Reject the fourth argument of `$replace`, the maximum number of replacements. With it, the
    // library would also replace inside text that it has just inserted.
    if (at(args, 3) != null) {
      throw new JException("$replace does not accept a limit in rules");
    }
    double groups = (double) text(args, 2).chars().filter(c -> c == '$').count();
    return matches(args) * (size(args, 2) + groups * size(args, 0));
  }

  private static double picture(String picture) {
    return picture.length() > 200 || WIDE.matcher(picture).find() ? Double.POSITIVE_INFINITY : 0;
  }

  private static double size(List<?> args, int index) {
    return switch (at(args, index)) {
      case Number number -> Math.abs(number.doubleValue());
      case List<?> list -> list.size();
      case null, default -> text(args, index).length();
    };
  }

  private static String text(List<?> args, int index) {
    return at(args, index) instanceof String text ? text : "";
  }

  private static @Nullable Object at(List<?> args, int index) {
    return index < args.size() ? args.get(index) : null;
  }
}
