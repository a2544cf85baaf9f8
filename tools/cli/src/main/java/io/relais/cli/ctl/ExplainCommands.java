package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/// The commands that explain what would happen to a message, a subscription or a client, and why.
final class ExplainCommands {

  private ExplainCommands() {}

  @Command(
      name = "explain",
      mixinStandardHelpOptions = true,
      synopsisSubcommandLabel = "COMMAND",
      description =
          "Explains what would happen to a message, a subscription or a client, or what happened to"
              + " a message, and why.",
      subcommands = HelpCommand.class)
  static final class Explain implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      throw new ParameterException(
          spec.commandLine(),
          "Add what to explain: publish, subscribe, connect, messages or message");
    }

    @Command(
        name = "publish",
        mixinStandardHelpOptions = true,
        description = "Explains who would receive a message, and who would not.")
    int publish(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = {"-t", "--topic"},
                required = true,
                paramLabel = "TOPIC",
                description = "Topic.")
            String topic,
        @Mixin SubjectOptions subject,
        @Option(
                names = {"-q", "--qos"},
                paramLabel = "QOS",
                description = "0, 1 or 2. Default: 0.")
            int qos,
        @Option(
                names = {"-r", "--retain"},
                description = "Treat the message as retained.")
            boolean retain)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, @Nullable Object> body = new HashMap<>();
            body.put("topic", topic);
            subject.addTo(body);
            body.put("qos", qos);
            body.put("retain", retain);
            apiOptions.explain(api.call("POST", "/api/v1/explain/publish", body, JsonNode.class));
          });
    }

    @Command(
        name = "subscribe",
        mixinStandardHelpOptions = true,
        description = "Explains whether a client could subscribe.")
    int subscribe(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = {"-t", "--filter"},
                required = true,
                paramLabel = "FILTER",
                description = "Topic filter.")
            String filter,
        @Mixin SubjectOptions subject,
        @Option(
                names = {"-q", "--qos"},
                paramLabel = "QOS",
                description = "0, 1 or 2. Default: 0.")
            int qos)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, @Nullable Object> body = new HashMap<>();
            body.put("filter", filter);
            subject.addTo(body);
            body.put("qos", qos);
            apiOptions.explain(api.call("POST", "/api/v1/explain/subscribe", body, JsonNode.class));
          });
    }

    @Command(
        name = "connect",
        mixinStandardHelpOptions = true,
        description = "Explains whether a client could connect.")
    int connect(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--client",
                paramLabel = "CLIENT",
                description = "Client ID. Default: one that the broker generates.")
            @Nullable String client,
        @Option(names = "--username", paramLabel = "USER", description = "User name.")
            @Nullable String username,
        @Option(
                names = "--address",
                paramLabel = "ADDRESS",
                description = "Address of the client. Default: this machine.")
            @Nullable String address,
        @Option(
                names = "--listener",
                paramLabel = "NAME",
                description = "Name of the listener. Default: the first one.")
            @Nullable String listener)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, @Nullable Object> body = new HashMap<>();
            body.put("clientId", client);
            body.put("username", username);
            body.put("address", address);
            body.put("listener", listener);
            apiOptions.explain(api.call("POST", "/api/v1/explain/connect", body, JsonNode.class));
          });
    }

    @Command(
        name = "messages",
        mixinStandardHelpOptions = true,
        description = "Lists recent messages and what happened to them, newest first.")
    int messages(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--client",
                paramLabel = "CLIENT",
                description = "Only messages from this publisher.")
            @Nullable String client,
        @Option(
                names = {"-t", "--topic"},
                paramLabel = "FILTER",
                description = "Only messages on topics that match this filter.")
            @Nullable String topic,
        @Option(
                names = "--outcome",
                paramLabel = "OUTCOME",
                description = "Only delivered, queued, no-subscriber, denied or dropped messages.")
            @Nullable String outcome,
        @Option(
                names = {"-n", "--limit"},
                paramLabel = "N",
                defaultValue = "100",
                description = "Maximum number of messages. Default: 100.")
            int limit)
        throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("clientId", client);
      query.put("topic", topic);
      query.put("outcome", outcome);
      return apiOptions.list(
          "/api/v1/explain/messages",
          query,
          limit,
          "id",
          "time",
          "clientId",
          "qos",
          "retain",
          "payloadBytes",
          "outcome",
          "topic");
    }

    @Command(
        name = "message",
        mixinStandardHelpOptions = true,
        description = "Explains what happened to one recent message.")
    int message(
        @Mixin ApiOptions apiOptions,
        @Parameters(
                paramLabel = "ID",
                description = "ID of the message, as 'explain messages' lists it.")
            String id)
        throws IOException {
      return apiOptions.run(
          api -> {
            String path = ApiClient.path("/api/v1/explain/messages/{}", Map.of(), id);
            apiOptions.explain(api.call("GET", path, null, JsonNode.class));
          });
    }
  }
}
