package io.relais.testkit;

import io.relais.protocol.ProtocolVersion;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs a test once each for MQTT 3.1.1 and 5.0, for behaviour that 3.1 leaves unspecified or
/// specifies less strictly. The test's first parameter is the version.
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@ParameterizedTest
@EnumSource(value = ProtocolVersion.class, mode = EnumSource.Mode.EXCLUDE, names = "MQTT_3_1")
public @interface SinceVersion311 {}
