/// Runs an embedded MQTT broker in a Spring Boot application.
///
/// ```java
/// import io.relais.spi.Interceptor;
/// import io.relais.spring.RelaisCustomizer;
/// import org.springframework.context.annotation.Bean;
/// import org.springframework.context.annotation.Configuration;
///
/// @Configuration
/// class BrokerConfiguration {
///   @Bean
///   RelaisCustomizer logMessages() {
///     return builder -> builder.onPublished("home/#", System.out::println);
///   }
///
///   @Bean
///   Interceptor addSender() {
///     return (client, message) -> message.withUserProperty("sender", client.clientId());
///   }
/// }
/// ```
///
/// The starter adds a [io.relais.embedded.Relais] bean, which you configure with properties such as
/// `relais.port=1883`. [io.relais.spring.RelaisAutoConfiguration] lists the properties and the
/// beans that the broker uses. The guide is `docs/embedding.md`.
///
/// This package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.spring;

import org.jspecify.annotations.NullMarked;
