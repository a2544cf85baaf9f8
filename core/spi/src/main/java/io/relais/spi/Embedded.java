package io.relais.spi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Flattens a nested settings record into the record that contains it. The settings of the
/// annotated component then appear next to the outer record's own settings, instead of in a section
/// of their own: for example, as `password` instead of `connection.password`. This lets several
/// settings records share a group of settings, such as [io.relais.spi.toolkit.ConnectionKeys].
///
/// If a component of the nested record has no [Key], the outer record must declare a setting with
/// that name. Both components then get the value of that setting.
///
/// In Relais's own records, but not in those of plugins, the annotated component can also be:
///
/// - An interface that plugins implement, such as [Sink.Settings]. The outer record must have a
///   `type` setting, which selects the implementation.
/// - A map whose values have such an interface as their type. Each implementation then becomes an
///   optional section that is named after its [Extension], as in `interceptors.NAME`.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Embedded {
  /// Whether the REST API is forbidden to change any setting of the annotated component, as if each
  /// setting specified [SetBy#FILE].
  boolean fileOnly() default false;
}
