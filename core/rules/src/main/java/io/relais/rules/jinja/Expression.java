package io.relais.rules.jinja;

/// A parsed expression. It evaluates to one of the value types that [Python] describes.
interface Expression {
  Object of(Scope scope);
}
