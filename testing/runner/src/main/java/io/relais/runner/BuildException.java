package io.relais.runner;

/// Thrown when the compiler or Maven rejects the sources. The message is that tool's output.
final class BuildException extends Exception {
  BuildException(String message) {
    super(message);
  }
}
