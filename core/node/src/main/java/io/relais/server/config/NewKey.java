package io.relais.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a key, or the settings of an extension, that nodes of an earlier cluster format do not
/// know. Such a node would ignore all values of the API because of it. So the API refuses it until
/// the cluster is finalized.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface NewKey {
  /// The first cluster format that has it.
  int value();
}
