/// Provides an MQTT broker or a three-node cluster to JUnit tests.
///
/// ```java
/// import static org.junit.jupiter.api.Assertions.assertEquals;
///
/// import io.relais.junit.RelaisExtension;
/// import org.junit.jupiter.api.Test;
/// import org.junit.jupiter.api.extension.RegisterExtension;
///
/// class TemperatureTest {
///   @RegisterExtension final RelaisExtension relais = RelaisExtension.broker();
///
///   @Test
///   void reports_the_temperature() {
///     // In a real test, your application connects to relais.uri() and publishes this.
///     relais.publish("home/kitchen/temperature", "21.5");
///
///     assertEquals("21.5", relais.awaitMessage("home/+/temperature").text());
///   }
/// }
/// ```
///
/// [io.relais.junit.RelaisExtension] has methods to wait for clients and messages, and to simulate
/// faults. The guide is `docs/testing.md`.
///
/// This package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.junit;

import org.jspecify.annotations.NullMarked;
