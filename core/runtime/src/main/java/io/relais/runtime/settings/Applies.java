package io.relais.runtime.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Declares when a change to a setting takes effect. Nested settings inherit the value unless they
/// have their own annotation. By default, a change needs a restart.
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.TYPE})
public @interface Applies {
  Effect value();
}
