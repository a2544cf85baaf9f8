package io.relais.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a component whose keys belong directly to the section that contains it. It is one of:
///
/// - A record. If one of its components has no [io.relais.spi.Key], the section must declare that
///   key, and both get the same value.
/// - An interface that plugins implement. The section must have the key `type`, which chooses one
///   of them.
/// - A map to such an interface. Each implementation is an optional section under its name.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Embedded {
  /// Whether the API can set none of these keys.
  boolean fileOnly() default false;
}
