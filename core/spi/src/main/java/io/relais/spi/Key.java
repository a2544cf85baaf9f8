package io.relais.spi;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares a component of a settings record as a configuration setting. The setting's name is the
/// component's name in kebab case, so `maxLength` becomes `max-length`.
///
/// The component's type can be `String`, `boolean`, `int`, `long`, `double`, `Duration`, `Path`, an
/// enum, another settings record, or a `List` of one of these. If the name of a numeric component
/// ends in `Bytes`, the setting accepts a size with a [unit][Units], such as `2MiB`.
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

  /// A typical value of the setting, or an empty string if there is no example. In the dashboard's
  /// form for a sink, an optional setting is normally hidden in the *Advanced* section. If it has
  /// an example, it appears in the main part of the form, together with the required settings.
  String example() default "";

  /// Whether the value is a secret, which Relais hides in `relais config show` and in responses of
  /// the REST API. For a plugin that is not part of Relais itself, a secret can be set only in the
  /// configuration file or by an environment variable.
  ///
  /// The record's generated `toString` method still prints the value, so do not log the record.
  boolean secret() default false;

  /// Who may change the setting through the REST API. Use [SetBy#FILE] for a setting that names a
  /// file or a command.
  ///
  /// If the setting belongs to a record that is an element of a list, whoever may change the list
  /// may also change the setting, unless the setting itself specifies `FILE`.
  SetBy setBy() default SetBy.ADMINISTRATOR;

  /// Whether the value is the path of a file that must exist and be readable. Relais checks this
  /// when it loads the configuration.
  boolean mustExist() default false;
}
