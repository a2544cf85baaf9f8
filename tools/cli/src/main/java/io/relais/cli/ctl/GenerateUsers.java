package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.GeneratedUsers;
import io.relais.api.Json;
import io.relais.api.UsersToGenerate;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `relais ctl users generate`.
@Command(
    name = "generate",
    mixinStandardHelpOptions = true,
    description =
        "Adds users with generated passwords, which are fast to verify, and prints them as CSV. The"
            + " passwords cannot be shown again.")
final class GenerateUsers implements Callable<Integer> {
  private static final int COUNT_MAX = 10_000;

  @Mixin ApiOptions options = new ApiOptions();
  @Mixin AllowOrphans orphans = new AllowOrphans();

  @Option(
      names = "--count",
      paramLabel = "N",
      description =
          "Add N users, up to 10000. Each name is USER followed by a number, like USER0001.")
  @Nullable Integer count;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description = "Add the users to this group. Repeatable.")
  @Nullable List<String> groups;

  @Option(names = "--replace", description = "Give existing users new passwords.")
  boolean replace;

  @Parameters(arity = "1..*", paramLabel = "USER", description = "User names.")
  List<String> names = List.of();

  private boolean anyRefused;

  @Override
  public Integer call() throws IOException {
    String path = ApiClient.path("/api/v1/users/generate", orphans.addTo(Map.of()));
    var request = new UsersToGenerate(usernames(), groups, replace);
    int code = options.run(api -> print(api.call("POST", path, request, GeneratedUsers.class)));
    return code == 0 && anyRefused ? 1 : code;
  }

  private List<String> usernames() {
    if (!options.json && names.stream().anyMatch(name -> name.matches("(?s)\\s*[-=+@].*"))) {
      throw options.usageError(
          "A spreadsheet would run a name that begins with =, +, - or @ as a formula. Use --json");
    }
    if (count == null) {
      return names;
    }
    if (count < 1 || count > COUNT_MAX || names.size() != 1) {
      throw options.usageError(
          "--count needs a number from 1 to %d and one name, like --count 500 sensor-"
              .formatted(COUNT_MAX));
    }
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> String.format(Locale.ROOT, "%s%04d", names.getFirst(), number))
        .toList();
  }

  private void print(GeneratedUsers generated) {
    anyRefused = !generated.refusals().isEmpty();
    if (options.json) {
      options.print(Json.MAPPER.valueToTree(generated));
      return;
    }
    options.printText("username,password");
    generated
        .users()
        .forEach(user -> options.printText(cell(user.username()) + "," + user.password()));
    generated
        .refusals()
        .forEach(refusal -> options.warn(refusal.username() + ": " + refusal.reason()));
  }

  private static String cell(String text) {
    return text.matches("[^\\s,;\"]*") ? text : '"' + text.replace("\"", "\"\"") + '"';
  }
}
