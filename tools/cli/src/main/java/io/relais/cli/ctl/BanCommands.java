package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.Ban;
import io.relais.api.BanKind;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// The commands for bans, which keep clients from connecting.
@Command(
    name = "bans",
    mixinStandardHelpOptions = true,
    description = "Lists, adds and removes bans.")
final class BanCommands implements Callable<Integer> {

  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(
        "/api/v1/bans", Map.of(), Lists.ALL, "id", "kind", "value", "until", "by", "reason");
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Bans clients and disconnects them.")
  int add(
      @Mixin ApiOptions apiOptions,
      @Option(
              names = "--kind",
              required = true,
              paramLabel = "KIND",
              description =
                  "What to ban: client, user, address (a single address or a range like 10.0.0.0/8),"
                      + " client-pattern or user-pattern (with * and ?).")
          String kind,
      @Option(
              names = "--until",
              paramLabel = "TIME",
              description = "When the ban ends, for example 2027-01-31T12:00:00Z. Default: never.")
          @Nullable String until,
      @Option(
              names = "--for",
              paramLabel = "TIME",
              description = "How long the ban lasts, for example 30s, 10m, 2h or 7d.")
          @Nullable String time,
      @Option(names = "--reason", paramLabel = "TEXT", description = "Reason, for other operators.")
          @Nullable String reason,
      @Parameters(paramLabel = "VALUE", description = "Client ID, user or address.") String value)
      throws IOException {
    if (until != null && time != null) {
      throw apiOptions.usageError("Use either --until or --for, not both");
    }
    var ban =
        new Ban(
            null,
            kind(apiOptions, kind),
            value,
            reason,
            null,
            end(apiOptions, until, time, Instant.now()),
            null);
    return apiOptions.run(
        api -> {
          JsonNode created = api.call("POST", "/api/v1/bans", ban, JsonNode.class);
          apiOptions.printResult(created, "banned: " + created.get("id").stringValue());
        });
  }

  private static BanKind kind(ApiOptions apiOptions, String text) {
    for (BanKind kind : BanKind.values()) {
      if (label(kind).equals(text)) {
        return kind;
      }
    }
    throw apiOptions.usageError(
        "--kind is '%s'; expected one of %s"
            .formatted(
                text,
                String.join(
                    ", ", Arrays.stream(BanKind.values()).map(BanCommands::label).toList())));
  }

  private static String label(BanKind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static @Nullable Instant end(
      ApiOptions apiOptions, @Nullable String until, @Nullable String time, Instant now) {
    if (until != null) {
      try {
        return Instant.parse(until);
      } catch (DateTimeException e) {
        throw apiOptions.usageError(
            "--until is '" + until + "'. Write the time like 2027-01-31T12:00:00Z");
      }
    }
    if (time == null) {
      return null;
    }
    return now.plus(apiOptions.duration("--for", time));
  }

  @Command(name = "remove", mixinStandardHelpOptions = true, description = "Removes a ban.")
  int remove(
      @Mixin ApiOptions apiOptions,
      @Parameters(paramLabel = "ID", description = "ID of the ban.") String id)
      throws IOException {
    return apiOptions.run(
        api -> {
          api.call("DELETE", ApiClient.path("/api/v1/bans/{}", Map.of(), id), null);
          apiOptions.printText("removed");
        });
  }
}
