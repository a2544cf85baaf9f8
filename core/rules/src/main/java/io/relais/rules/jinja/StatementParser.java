package io.relais.rules.jinja;

import static io.relais.rules.jinja.TemplateException.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Parses literal text, `{{ ... }}` output, and the `if`, `for` and `set` tags.
///
/// Owner: the parsing thread.
final class StatementParser {
  private static final Set<String> ENDS = Set.of("elif", "else", "endif", "endfor", "endset");

  interface Statement {
    void write(Scope scope, StringBuilder out);
  }

  private record Branch(Expression condition, Statement body) {}

  private final Tokens tokens;
  private final ExpressionParser expressions;
  private int loops; // the number of loops that enclose the current position

  StatementParser(Tokens tokens) {
    this.tokens = tokens;
    expressions = new ExpressionParser(tokens);
  }

  Statement whole() {
    Statement body = block();
    if (!tokens.is(Tokens.Kind.END)) {
      throw new TemplateException("has " + tokens.word(1) + " without a matching opening tag");
    }
    return body;
  }

  private Statement block() {
    List<Statement> all = new ArrayList<>();
    while (!tokens.is(Tokens.Kind.END)
        && !(tokens.word(0).equals("{%") && ENDS.contains(tokens.word(1)))) {
      all.add(tokens.nested(this::statement));
    }
    return (scope, out) -> {
      scope.spend(Scope.STEP * all.size());
      for (int i = 0; i < all.size() && scope.jump.isEmpty(); i++) {
        all.get(i).write(scope, out);
      }
    };
  }

  private Statement statement() {
    if (tokens.is(Tokens.Kind.TEXT)) {
      String text = tokens.take();
      return (scope, out) -> out.append(Printer.text(text, scope));
    }
    if (tokens.skip("{{")) {
      Expression value = until("}}");
      return (scope, out) -> out.append(Printer.text(value.of(scope), scope));
    }
    tokens.expect("{%");
    String tag = tokens.name();
    return switch (tag) {
      case "if" -> branches();
      case "for" -> loop();
      case "set" -> assignment();
      case "break", "continue" -> {
        require(loops > 0, "has " + tag + " outside of a loop");
        tokens.expect("%}");
        yield (scope, unused) -> scope.jump = tag;
      }
      default -> throw TemplateException.unknown("the tag " + tag);
    };
  }

  private Expression until(String end) {
    Expression value = expressions.conditional();
    tokens.expect(end);
    return value;
  }

  private Statement branches() {
    List<Branch> all = new ArrayList<>();
    do {
      all.add(new Branch(until("%}"), block()));
    } while (tokens.skip("{%", "elif"));
    all.add(new Branch(unused -> true, otherwise("endif")));
    return (scope, out) -> {
      for (Branch branch : all) {
        if (Python.isTrue(branch.condition.of(scope))) {
          branch.body.write(scope, out);
          return;
        }
      }
    };
  }

  private Statement otherwise(String end) {
    Statement body = tokens.skip("{%", "else", "%}") ? block() : (unused, unused2) -> {};
    tokens.expect("{%", end, "%}");
    return body;
  }

  private Statement loop() {
    List<String> names = names();
    tokens.expect("in");
    Expression list = expressions.or();
    Expression condition = tokens.skip("if") ? expressions.conditional() : unused -> true;
    tokens.expect("%}");
    loops++;
    Statement body = block();
    loops--;
    Statement empty = otherwise("endfor");
    return (scope, out) -> {
      List<Object> chosen = new ArrayList<>();
      for (Object element : Python.elements(list.of(scope), scope)) {
        scope.nested(
            () -> {
              assign(names, element, scope);
              if (Python.isTrue(condition.of(scope))) {
                chosen.add(element);
              }
            });
      }
      for (int i = 0; i < chosen.size() && !scope.jump.equals("break"); i++) {
        scope.jump = "";
        Object element = chosen.get(i);
        Map<String, Object> loop =
            Map.of(
                "index",
                i + 1,
                "index0",
                i,
                "first",
                i == 0,
                "last",
                i == chosen.size() - 1,
                "length",
                chosen.size());
        scope.nested(
            () -> {
              assign(names, element, scope);
              scope.set("loop", loop);
              body.write(scope, out);
            });
      }
      scope.jump = "";
      if (chosen.isEmpty()) {
        empty.write(scope, out);
      }
    };
  }

  private Statement assignment() {
    List<String> names = names();
    if (tokens.skip("%}")) {
      Statement body = block();
      tokens.expect("{%", "endset", "%}");
      return (scope, unused) -> {
        var text = new StringBuilder();
        scope.nested(() -> body.write(scope, text));
        assign(names, text.toString(), scope);
      };
    }
    String member = tokens.skip(".") ? tokens.name() : null;
    tokens.expect("=");
    Expression value = until("%}");
    return (scope, unused) -> {
      if (member == null) {
        assign(names, value.of(scope), scope);
      } else if (scope.get(names.getFirst()) instanceof Python.Namespace namespace) {
        namespace.members.put(member, value.of(scope));
      } else {
        throw new TemplateException("sets an attribute of a value that is not a namespace");
      }
    };
  }

  private List<String> names() {
    List<String> names = new ArrayList<>();
    do {
      names.add(tokens.name());
    } while (tokens.skip(","));
    return names;
  }

  private static void assign(List<String> names, Object value, Scope scope) {
    List<Object> values = names.size() == 1 ? List.of(value) : Python.elements(value, scope);
    require(values.size() == names.size(), "has too many or too few values to unpack");
    for (int i = 0; i < names.size(); i++) {
      scope.set(names.get(i), values.get(i));
    }
  }
}
