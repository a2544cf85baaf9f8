package io.relais.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a setting, or the settings record of an extension, that was introduced with a new cluster
/// format. Nodes that support only earlier formats do not know the setting, and would ignore all
/// values set through the API if it were among them. The API therefore refuses the setting until an
/// operator enables the new format with `relais ctl cluster finalize`.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface NewKey {
  /// The first cluster format that supports the setting.
  int value();
}
