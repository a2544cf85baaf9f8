package io.relais.spi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares a component of a settings record as a configuration setting. The setting's name is the
/// component's name in kebab case, so `maxLength` becomes `max-length`.
///
/// The component's type can be `String`, `boolean`, `int`, `long`, `double`, `Duration`, `Path`, an
/// enum, another settings record, or a `List` of one of these. A number whose name ends in `Bytes`
/// accepts [units][Units], such as `2MiB`.
///
/// A setting is required unless it is a `List`, has a [#defaultValue], or is annotated with
/// JSpecify's `@Nullable`.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Key {
  /// The description of the setting for operators, as a complete sentence.
  String value();

  /// The default value, written as in a configuration file, such as `10s`. An empty string means
  /// that the setting has no default.
  String defaultValue() default "";

  /// A typical value, or an empty string for none. The dashboard's form shows settings that have an
  /// example first, together with the required settings.
  String example() default "";

  /// Whether the value is a secret, which Relais hides in `relais config show` and in responses of
  /// the REST API. Unless the plugin is built in, only the configuration file and environment
  /// variables can set a secret.
  ///
  /// The record's generated `toString` method still prints the value, so do not log the record.
  boolean secret() default false;

  /// Who may change the setting through the REST API. Use [SetBy#FILE] for a setting that names a
  /// file or a command.
  ///
  /// A setting inside a list element has the same permission as the list, unless the setting itself
  /// specifies `FILE`.
  SetBy setBy() default SetBy.ADMINISTRATOR;

  /// Whether the value is the path of a file that must exist and be readable. Relais checks this
  /// when it loads the configuration.
  boolean mustExist() default false;
}
