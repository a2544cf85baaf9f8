package io.relais.spring;

import io.relais.embedded.RelaisBuilder;

/// A callback for configuring the embedded broker in code. Declare it as a bean.
///
/// [RelaisAutoConfiguration] calls each customizer once, in Spring's bean order, on the thread that
/// creates the broker bean. The call comes after the `relais.*` properties and the authenticator,
/// authorizer, interceptor and plugin beans have been applied to the builder, and before the broker
/// starts. If a customizer throws, the broker bean cannot be created, and the application does not
/// start.
@FunctionalInterface
public interface RelaisCustomizer {
  /// Changes the configuration of the broker.
  ///
  /// @param builder The broker's builder. Do not call its `start` method.
  void customize(RelaisBuilder builder);
}
