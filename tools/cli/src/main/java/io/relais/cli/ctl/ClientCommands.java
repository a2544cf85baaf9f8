package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands for clients and their subscriptions.
final class ClientCommands {
  private static final String CLIENT_PATH = "/api/v1/clients/{}";

  private ClientCommands() {}

  @Command(
      name = "clients",
      mixinStandardHelpOptions = true,
      description = "Lists, shows and disconnects clients.",
      subcommands = TimelineCommand.class)
  static final class Clients implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = {"-f", "--filter"},
        paramLabel = "TEXT",
        description = "Only clients whose ID contains this text.")
    @Nullable String filter;

    @Option(
        names = "--connected",
        arity = "1",
        paramLabel = "true|false",
        description = "Only connected clients, or only offline ones with a stored session.")
    @Nullable Boolean connected;

    @Option(
        names = "--username",
        paramLabel = "USER",
        description = "Only clients that are connected as this user.")
    @Nullable String username;

    @Option(
        names = "--address",
        paramLabel = "ADDRESS",
        description =
            "Only clients that are connected from this address, or a range like 10.0.0.0/8.")
    @Nullable String address;

    @Option(
        names = "--sort",
        paramLabel = "messages|bytes",
        description = "Sort connected clients by publish rate, highest first.")
    @Nullable String sort;

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("filter", filter);
      query.put("connected", connected);
      query.put("username", username);
      query.put("address", address);
      if (sort != null) {
        query.put("sort", sort);
        return options.list(
            "/api/v1/clients",
            query,
            limit.most,
            "clientId",
            "username",
            "address",
            "messagesPerSecond",
            "bytesPerSecond");
      }
      return options.list(
          "/api/v1/clients",
          query,
          limit.most,
          "clientId",
          "username",
          "address",
          "protocol",
          "connected",
          "subscriptions",
          "queuedMessages",
          "inFlightMessages");
    }

    @Command(name = "show", mixinStandardHelpOptions = true, description = "Shows one client.")
    int show(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId)
        throws IOException {
      return apiOptions.run(
          api -> {
            apiOptions.print(
                api.call("GET", ApiClient.path(CLIENT_PATH, Map.of(), clientId), null));
          });
    }

    @Command(
        name = "disconnect",
        mixinStandardHelpOptions = true,
        description = "Disconnects a client.")
    int disconnect(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--session",
                description = "Also remove its session, with subscriptions and queued messages.")
            boolean session,
        @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, Object> query = session ? Map.of("session", true) : Map.of();
            api.call("DELETE", ApiClient.path(CLIENT_PATH, query, clientId), null);
            apiOptions.printText(
                session ? "disconnected, and removed the session" : "disconnected");
          });
    }

    @Command(
        name = "unsubscribe",
        mixinStandardHelpOptions = true,
        description = "Removes a client's subscription. The client is not notified.")
    int unsubscribe(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId,
        @Parameters(
                paramLabel = "FILTER",
                description = "Topic filter, as 'subscriptions' lists it.")
            String filter)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, String> query = Map.of("filter", filter);
            api.call(
                "DELETE", ApiClient.path(CLIENT_PATH + "/subscriptions", query, clientId), null);
            apiOptions.printText("unsubscribed");
          });
    }

    @Command(
        name = "queue",
        mixinStandardHelpOptions = true,
        description = "Lists the queued messages of a client.")
    int queue(
        @Mixin ApiOptions apiOptions,
        @Mixin Limit limit,
        @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId)
        throws IOException {
      return apiOptions.run(
          api -> {
            String path = ApiClient.path(CLIENT_PATH + "/queue", Map.of(), clientId);
            apiOptions.print(
                Lists.first(api, path, Map.of(), limit.most),
                "sequence",
                "topic",
                "qos",
                "expiresAt",
                "payload");
          });
    }

    @Command(
        name = "in-flight",
        mixinStandardHelpOptions = true,
        description = "Lists messages that were sent to a client and are not acknowledged yet.")
    int inFlight(
        @Mixin ApiOptions apiOptions,
        @Mixin Limit limit,
        @Parameters(paramLabel = "CLIENT", description = "Client ID.") String clientId)
        throws IOException {
      return apiOptions.run(
          api -> {
            String path = ApiClient.path(CLIENT_PATH + "/in-flight", Map.of(), clientId);
            apiOptions.print(
                Lists.first(api, path, Map.of(), limit.most),
                "sequence",
                "packetId",
                "qos",
                "state",
                "topic",
                "payloadBytes",
                "stuck");
          });
    }
  }

  @Command(
      name = "subscriptions",
      mixinStandardHelpOptions = true,
      description = "Lists subscriptions.")
  static final class Subscriptions implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Option(
        names = "--client",
        paramLabel = "CLIENT",
        description = "Only subscriptions of this client.")
    @Nullable String clientId;

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      Map<String, @Nullable Object> query = new HashMap<>();
      query.put("clientId", clientId);
      return options.list(
          "/api/v1/subscriptions",
          query,
          limit.most,
          "clientId",
          "filter",
          "qos",
          "noLocal",
          "retainAsPublished",
          "subscriptionId");
    }
  }
}
