package io.relais.runner;

/// The compiler or Maven has refused the sources. The message is what they said.
final class BuildException extends Exception {
  BuildException(String message) {
    super(message);
  }
}
