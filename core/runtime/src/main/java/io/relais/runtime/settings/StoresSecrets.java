package io.relais.runtime.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a section whose secrets may be set through the API. The secrets of a third-party plugin
/// can still only be set in the file. Relais cannot know which of that plugin's settings hold the
/// destination address, so it could not stop an API caller from redirecting a stored secret to
/// another server.
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface StoresSecrets {}
