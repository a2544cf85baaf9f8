package io.relais.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a setting, or the settings of an extension, that nodes with an earlier cluster format do
/// not know. An unknown setting would make such a node ignore all values set through the API. The
/// API therefore refuses the setting until the cluster is finalized.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface NewKey {
  /// The first cluster format that supports the setting.
  int value();
}
