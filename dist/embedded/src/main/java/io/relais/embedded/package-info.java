/// Runs an MQTT broker inside a Java application.
///
/// ```java
/// import io.relais.embedded.Relais;
/// import java.time.Duration;
///
/// class Example {
///   public static void main(String[] args) {
///     try (Relais broker = Relais.builder().start()) {
///       System.out.println("Clients can connect to " + broker.uri());
///       broker.subscribe("home/#", message -> System.out.println(message.text()));
///       broker.publish("home/kitchen/temperature", "21.5");
///       broker.awaitListeners(Duration.ofSeconds(5));
///     }
///   }
/// }
/// ```
///
/// Configure the broker with [io.relais.embedded.RelaisBuilder], and use it through
/// [io.relais.embedded.Relais]. The guide is `docs/embedding.md`.
///
/// This package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.embedded;

import org.jspecify.annotations.NullMarked;
