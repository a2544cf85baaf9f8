package io.relais.cli.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that specify the source of a message's payload. Exactly one of them must be given.
///
/// Owner: the main thread.
final class PayloadOptions {
  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      parameterConsumer = NextArgument.class,
      description = "Payload of the message.")
  @Nullable String message;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Use the content of this file as the payload.")
  @Nullable Path file;

  @Option(
      names = {"-n", "--null-message"},
      description = "Send an empty payload.")
  boolean empty;

  @Option(
      names = {"-s", "--stdin-file"},
      description = "Use all of standard input as the payload.")
  boolean input;

  int count() {
    return (int)
        Stream.of(message != null, file != null, empty, input).filter(given -> given).count();
  }

  byte[] read() {
    try {
      if (message != null) {
        return message.getBytes(StandardCharsets.UTF_8);
      }
      if (file != null) {
        return Files.readAllBytes(file);
      }
      return input ? System.in.readAllBytes() : new byte[0];
    } catch (IOException e) {
      throw MqttClientException.general(
          "Cannot read the payload from "
              + (file == null ? "standard input" : file)
              + ": "
              + MqttClientException.describe(e));
    }
  }
}
