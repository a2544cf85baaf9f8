/// A broker for JUnit tests. See [io.relais.junit.RelaisExtension] and docs/testing.md. This
/// package is published: code that compiles against it keeps working in every later release.
@NullMarked
package io.relais.junit;

import org.jspecify.annotations.NullMarked;
