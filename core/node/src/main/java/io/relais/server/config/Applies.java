package io.relais.server.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// When a change of a key takes effect, and of the keys below it that do not say so themselves.
/// Without it, a key needs a restart.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Applies {
  Effect value();
}
