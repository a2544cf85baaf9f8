package io.relais.manager;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Commands for `sh` on a host. They travel through its standard input, so no list of processes
/// shows their secrets.
///
/// @param input a file that the commands read; null: none
record Script(String text, @Nullable Path input, Duration limit) {
  /// Runs the first line of its input, and leaves the rest to the commands in it.
  static final String READER = "read -r s && s=$(echo \"$s\" | base64 -d) && eval \"$s\"";

  /// @param before what a program in front of [#READER] reads
  InputStream stream(String before) throws IOException {
    String line = Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    var head = new ByteArrayInputStream((before + line + "\n").getBytes(StandardCharsets.UTF_8));
    return input == null ? head : new SequenceInputStream(head, Files.newInputStream(input));
  }

  /// Assigns variables, and adds scripts from the resources.
  static String of(Map<String, String> variables, String... resources) throws IOException {
    var text = new StringBuilder();
    variables.forEach(
        (name, value) -> text.append(name).append('=').append(Programs.quoted(value)).append('\n'));
    for (String resource : resources) {
      try (InputStream in = requireNonNull(Script.class.getResourceAsStream(resource))) {
        text.append(new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return text.toString();
  }
}
