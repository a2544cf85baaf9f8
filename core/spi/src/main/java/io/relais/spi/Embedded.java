package io.relais.spi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a component whose keys belong directly to the section that contains it, so that settings
/// can share a record of keys. If a component of that record has no [Key], the section must declare
/// that key, and both get the same value.
///
/// Only in the records of Relais itself, it can also be:
///
/// - An interface that plugins implement. The section must have the key `type`, which chooses one
///   of them.
/// - A map to such an interface. Each implementation is an optional section under its name.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Embedded {
  /// Whether the API can set none of these keys.
  boolean fileOnly() default false;
}
