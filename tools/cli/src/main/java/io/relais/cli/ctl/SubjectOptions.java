package io.relais.cli.ctl;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that identify the client whose message or subscription is explained.
final class SubjectOptions {
  @Option(names = "--client", paramLabel = "CLIENT", description = "Client ID.")
  @Nullable String client;

  @Option(
      names = "--username",
      paramLabel = "USER",
      description = "User name. Default: the user name of the connected client.")
  @Nullable String username;

  @Option(names = "--address", paramLabel = "ADDRESS", description = "Address of the client.")
  @Nullable String address;

  @Option(
      names = "--listener",
      paramLabel = "NAME",
      description =
          "Name of the listener. Default: the connected client's listener, or the first listener.")
  @Nullable String listener;

  void addTo(Map<String, @Nullable Object> body) {
    body.put("clientId", client);
    body.put("username", username);
    body.put("address", address);
    body.put("listener", listener);
  }
}
