package io.relais.runner;

/// The compiler or Maven has refused the sources. The message is what they said.
final class BuildFailure extends Exception {
  BuildFailure(String message) {
    super(message);
  }
}
