package io.relais.spring;

import io.relais.embedded.RelaisBuilder;

/// A bean that changes the broker before it starts, after the properties have been applied.
@FunctionalInterface
public interface RelaisCustomizer {
  void customize(RelaisBuilder builder);
}
