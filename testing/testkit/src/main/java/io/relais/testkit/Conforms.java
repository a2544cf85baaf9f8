package io.relais.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Lists the normative statements of the MQTT standard that a test verifies: `MQTT-3.3.1-5` for
/// MQTT 5.0, `v3:MQTT-3.1.2-1` for MQTT 3.1.1, and `MQIsdp-6` for an entry in docs/protocol.md.
/// `ConformanceLedgerTest` in the system tests fails if an ID does not name a known statement.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Conforms {
  String[] value();
}
