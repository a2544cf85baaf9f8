package io.relais.spi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Includes the settings of another record at the same level as the enclosing record's own
/// settings, instead of in a nested section. This lets several settings records share a group of
/// settings, such as [io.relais.spi.toolkit.ConnectionKeys].
///
/// If a component of the embedded record has no [Key], the enclosing record must declare a setting
/// with that name. Both components then get the same value.
///
/// In Relais's own records, but not in those of plugins, the annotated component can also be:
///
/// - An interface that plugins implement. The section must have a `type` setting, which selects the
///   implementation.
/// - A map whose values have such an interface as their type. Each implementation is an optional
///   section with the name of its extension.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Embedded {
  /// Whether all embedded settings are read-only for the REST API, as with [SetBy#FILE].
  boolean fileOnly() default false;
}
