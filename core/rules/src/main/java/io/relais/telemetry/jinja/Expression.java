package io.relais.telemetry.jinja;

/// A parsed expression. It evaluates to one of the value types that [Python] describes.
interface Expression {
  Object of(Scope scope);
}
