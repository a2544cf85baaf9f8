package io.relais.cli.client;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/// Thrown when a client command fails. It carries a one-sentence message for the user, and the exit
/// code.
///
/// The exit codes match those of mosquitto's clients: 1 for a general failure, the CONNACK code if
/// the server refused the connection, and 27 if the `-W` timeout expired.
final class MqttClientException extends RuntimeException {
  static final int GENERAL = 1;
  static final int TIMED_OUT = 27;

  private final int exitCode;

  MqttClientException(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  static MqttClientException general(String message) {
    return new MqttClientException(GENERAL, message);
  }

  int exitCode() {
    return exitCode;
  }

  /// Describes why a file cannot be used. The message of some Java exceptions is only the file
  /// name.
  static String describe(Exception failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException _ -> "permission denied";
      default -> String.valueOf(failure.getMessage());
    };
  }
}
