package io.relais.cli.client;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/// A client command ends unsuccessfully: one sentence for the user, and the exit code.
///
/// Exit codes are those of mosquitto's clients: 1 for a failure before or beside MQTT, the code of
/// the CONNACK when the server refused, 27 when `-W` ran out.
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

  /// Why a file cannot be used. Some of Java's exceptions have only its name as their message.
  static String why(Exception failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException _ -> "permission denied";
      default -> String.valueOf(failure.getMessage());
    };
  }
}
