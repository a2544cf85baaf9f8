package io.relais.runtime.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a setting, or a plugin's settings record, that was introduced with a new cluster format
/// (version of the data that nodes exchange). Older nodes do not know the setting, and would ignore
/// it. The API therefore refuses the setting until an operator enables the new format with `relais
/// ctl cluster finalize`.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface NewKey {
  /// The first cluster format (version of the data that nodes exchange) that supports the setting.
  int value();
}
