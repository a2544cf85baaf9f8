/// Runs a broker inside a Java program. Begin with [io.relais.embedded.Relais], and see
/// docs/embedding.md. This package is published: code that compiles against it keeps working in
/// every later release.
@NullMarked
package io.relais.embedded;

import org.jspecify.annotations.NullMarked;
