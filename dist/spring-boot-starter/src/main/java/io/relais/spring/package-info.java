/// Runs a broker in a Spring Boot application. See docs/embedding.md. This package is published:
/// code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.spring;

import org.jspecify.annotations.NullMarked;
