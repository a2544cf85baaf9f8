package io.relais.cli.ctl;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The commands that list dropped messages.
@Command(
    name = "drops",
    mixinStandardHelpOptions = true,
    description = "Lists a sample of dropped messages, with the reasons.")
final class DropCommands implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Option(
      names = "--reason",
      paramLabel = "REASON",
      description = "Only messages dropped for this reason, for example queue-full.")
  @Nullable String reason;

  @Option(
      names = "--client",
      paramLabel = "CLIENT",
      description = "Only messages to or from this client.")
  @Nullable String clientId;

  @Option(
      names = {"-t", "--topic"},
      paramLabel = "FILTER",
      description = "Only messages on topics that match this filter.")
  @Nullable String topic;

  @Option(
      names = {"-n", "--limit"},
      paramLabel = "N",
      description = "Maximum number of messages. Default: 100.")
  int limit = 100;

  @Override
  public Integer call() throws IOException {
    Map<String, @Nullable Object> query = new HashMap<>();
    query.put("reason", reason);
    query.put("clientId", clientId);
    query.put("topic", topic);
    return options.list(
        "/api/v1/drops",
        query,
        limit,
        "time",
        "reason",
        "clientId",
        "topic",
        "qos",
        "payloadBytes",
        "publisher");
  }

  @Command(
      name = "reasons",
      mixinStandardHelpOptions = true,
      description = "Counts dropped messages by reason.")
  int reasons(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.list(
        "/api/v1/drops/reasons", Map.of(), Lists.ALL, "reason", "count", "recorded");
  }
}
