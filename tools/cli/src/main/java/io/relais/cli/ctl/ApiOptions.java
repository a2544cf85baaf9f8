package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import io.relais.api.ApiFailure;
import io.relais.api.Json;
import io.relais.api.Session;
import io.relais.cli.text.FileArguments;
import io.relais.cli.text.Printable;
import io.relais.formats.SavedText;
import io.relais.formats.Urls;
import io.relais.formats.tls.ClientTls;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/// The options that select the node to query, the credentials and the output format.
final class ApiOptions {
  private static final Pattern TIME = Pattern.compile("(\\d{1,9})([smhd])");

  @Spec(Spec.Target.MIXEE)
  CommandSpec command = CommandSpec.create();

  @Option(
      names = "--url",
      paramLabel = "URL",
      defaultValue = "${env:RELAIS_URL:-http://127.0.0.1:18083}",
      description = "Address of the node's API, or set RELAIS_URL. Default: ${DEFAULT-VALUE}.")
  String url = "http://127.0.0.1:18083";

  @Option(
      names = {"-u", "--user"},
      paramLabel = "ACCOUNT",
      description =
          "Account to sign in with. The password is read from RELAIS_PASSWORD or a prompt. Default: admin.")
  @Nullable String user;

  @Option(
      names = "--cafile",
      paramLabel = "FILE",
      description = "Trust the CA certificates in this PEM file, for HTTPS.")
  @Nullable Path cafile;

  @Option(
      names = "--insecure",
      description = "Do not check the host name in the certificate. For tests only.")
  boolean insecure;

  @Option(names = "--json", description = "Print the API response as JSON.")
  boolean json;

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description =
          "In a cluster, query only this node. Does not apply to data that all nodes share.")
  @Nullable String node;

  private @Nullable String password;
  private @Nullable Duration timeout;

  /// The API requests that one invocation of the program makes.
  interface Work {
    void with(ApiClient api) throws IOException;
  }

  /// Runs the work with the API key in `RELAIS_KEY`, or else signs in and signs out again
  /// afterwards.
  int run(Work work) throws IOException {
    return run(work, false);
  }

  /// @param mayStopNode whether the work can stop the node, in which case a failure to sign out is
  ///   tolerated
  int run(Work work, boolean mayStopNode) throws IOException {
    String key = secret("RELAIS_KEY");
    try (var api = client()) {
      if (key != null && user == null) {
        run(work, api.withToken(key));
        return 0;
      }
      if (password == null && !hasSecret("RELAIS_PASSWORD")) {
        requireNode(api);
      }
      Session session = api.signIn(user == null ? "admin" : user, password());
      try {
        run(work, api);
      } catch (IOException | RuntimeException e) {
        if (session.passwordChangeRequired() && !command.name().equals("password")) {
          command
              .commandLine()
              .getErr()
              .println("relais: choose your own password first: relais ctl password");
          command.commandLine().getErr().flush();
        }
        signOut(api, e);
        throw e;
      }
      try {
        api.call("DELETE", "/api/v1/session", null);
      } catch (IOException | RuntimeException e) {
        if (!mayStopNode) {
          throw e;
        }
        printText("Could not sign out at " + url + ". The session will expire automatically.");
      }
      return 0;
    }
  }

  /// Fails if the node cannot be reached, so that the user is not asked for a password in vain.
  private static void requireNode(ApiClient api) throws IOException {
    try {
      api.call("GET", "/api/v1/session", null);
    } catch (ApiFailure e) {
      if (e.problem() == null || e.problem().status() != 401) {
        throw e;
      }
    }
  }

  private void run(Work work, ApiClient api) throws IOException {
    api.askOnly(node);
    try {
      work.with(api);
    } finally {
      api.askOnly(null);
      warnOfDeclared(api.changedDeclaredEntries());
    }
    warnOfMissing(api.missing());
    api.takeWarnings().forEach(this::warn);
  }

  private void warnOfDeclared(List<String> entries) {
    if (!entries.isEmpty()) {
      warn(
          "declared in files: %s. The next 'relais ctl apply' will undo this change"
              .formatted(String.join(", ", entries)));
    }
  }

  private void warnOfMissing(List<String> nodes) {
    if (!nodes.isEmpty()) {
      warn(
          "%s did not respond, so the result is incomplete; see 'relais ctl cluster status'"
              .formatted(String.join(", ", nodes)));
    }
  }

  /// Signs out after a failure. An error while signing out is only added as suppressed, so that the
  /// original failure is reported.
  private static void signOut(ApiClient api, Exception failure) {
    try {
      api.call("DELETE", "/api/v1/session", null);
    } catch (IOException | RuntimeException e) {
      failure.addSuppressed(e);
    }
  }

  /// Passes each server-sent event from `path` to `event` until the user presses Ctrl-C.
  ///
  /// @throws IOException if the node ends the event stream. The message contains the reason
  void follow(ApiClient api, String path, BiConsumer<String, String> event) throws IOException {
    String[] reason = {""};
    api.listen(
        path,
        (kind, data) -> {
          if (kind.equals("end")) {
            reason[0] = ": " + Json.MAPPER.readTree(data).path("reason").asString("");
          } else if (kind.equals("missing")) {
            warnOfMissing(
                Json.MAPPER
                    .readTree(data)
                    .path("missing")
                    .valueStream()
                    .map(JsonNode::asString)
                    .toList());
          } else {
            event.accept(kind, data);
          }
        });
    throw new IOException("The node ended the stream" + reason[0]);
  }

  Duration duration(String option, String time) {
    Matcher written = TIME.matcher(time);
    if (!written.matches()) {
      throw usageError(option + " is '" + time + "'. Write the duration like 30s, 10m, 2h or 7d");
    }
    long count = Long.parseLong(written.group(1));
    return switch (written.group(2)) {
      case "s" -> Duration.ofSeconds(count);
      case "m" -> Duration.ofMinutes(count);
      case "h" -> Duration.ofHours(count);
      default -> Duration.ofDays(count);
    };
  }

  ParameterException usageError(String message) {
    return new ParameterException(command.commandLine(), message);
  }

  private URI parsedUrl() {
    String advice = "--url is '" + url + "'; expected http://HOST:PORT or https://HOST:PORT";
    URI parsed;
    try {
      parsed = new URI(url);
    } catch (URISyntaxException _) {
      throw usageError(advice);
    }
    if (Urls.host(parsed) == null || !url.matches("https?:.*")) {
      throw usageError(advice);
    }
    if (Urls.problemWithHttps(parsed) != null) {
      throw usageError("--url " + Urls.problemWithHttps(parsed));
    }
    if (Urls.port(parsed) > 65_535) {
      throw usageError(advice + ", with a port up to 65535");
    }
    return parsed;
  }

  private ApiClient client() throws IOException {
    URI parsed = parsedUrl();
    boolean hasCustomTls = cafile != null || insecure;
    if (hasCustomTls && !parsed.getScheme().equals("https")) {
      throw usageError("--cafile and --insecure work only with https, but the URL is " + url);
    }
    SSLContext context = null;
    if (hasCustomTls) {
      var tls = new ClientTls(cafile, null, null);
      try {
        context = tls.context(insecure ? tls.trust().forAnyHost() : tls.trust());
      } catch (IOException e) {
        throw new IOException("--cafile " + e.getMessage(), e);
      }
    }
    var client = new ApiClient(Urls.forHttpClient(parsed), context);
    return timeout == null ? client : client.withPatience(timeout);
  }

  /// Sets the timeout for a node's response, which is one minute by default.
  void waitAtMost(Duration time) {
    timeout = time;
  }

  /// Returns the password of the account that signs in. Prompts at most once.
  String password() throws IOException {
    String known = password;
    if (known == null) {
      known =
          password(
              "Password for " + Objects.requireNonNullElse(user, "admin") + ": ",
              "RELAIS_PASSWORD");
      if (known.isEmpty()) {
        // The node would count an empty password as a failed attempt, and would soon refuse the
        // correct password too.
        throw new IOException("No password. Set RELAIS_PASSWORD or RELAIS_KEY");
      }
      password = known;
    }
    return known;
  }

  /// Reads a new password for a user or an account.
  static String newPassword(String whose) throws IOException {
    String given = password("New password for " + whose + ": ", "RELAIS_NEW_PASSWORD");
    if (given.isEmpty()) {
      throw new IOException("No new password. Set RELAIS_NEW_PASSWORD");
    }
    boolean wasTyped = !hasSecret("RELAIS_NEW_PASSWORD") && terminal().isPresent();
    if (wasTyped && !given.equals(promptForPassword("Again: "))) {
      throw new IOException("The passwords differ, so nothing was changed");
    }
    return given;
  }

  /// @param variable the environment variable that may contain the password
  private static String password(String prompt, String variable) throws IOException {
    String given = secret(variable);
    return given != null ? given : promptForPassword(prompt);
  }

  static Optional<Console> terminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal);
  }

  /// Prompts on the terminal without echo. If there is no terminal, reads a line from standard
  /// input.
  private static String promptForPassword(String prompt) throws IOException {
    Optional<Console> terminal = terminal();
    if (terminal.isPresent()) {
      char[] typed = terminal.get().readPassword("%s", prompt);
      return typed == null ? "" : new String(typed);
    }
    String line =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return line == null ? "" : line;
  }

  /// Fetches the first items of a list, and prints them as a table with the given columns.
  int list(
      String path, Map<String, ? extends @Nullable Object> query, int maxItems, String... columns)
      throws IOException {
    return list(path, query, maxItems, List.of(columns), List.of());
  }

  /// @param optional further columns, each of which is printed only if an item has a value for it
  int list(
      String path,
      Map<String, ? extends @Nullable Object> query,
      int maxItems,
      List<String> columns,
      List<String> optional)
      throws IOException {
    return run(
        api -> {
          Lists.First first = Lists.first(api, path, query, maxItems);
          List<String> shown = new ArrayList<>(columns);
          if (api.isCluster() && first.has("node")) {
            shown.add(1, "node");
          }
          optional.stream().filter(first::has).forEach(shown::add);
          print(first, shown.toArray(String[]::new));
        });
  }

  /// Prints the first items of a list, and warns if there are more.
  void print(Lists.First first, String... columns) {
    print(first.items(), columns);
    if (first.more()) {
      warn("only the first %d are shown; use -n N to see up to N".formatted(first.items().size()));
    }
  }

  /// Prints a list as a table with the given columns.
  void print(JsonNode list, String... columns) {
    PrintWriter out = command.commandLine().getOut();
    if (json) {
      println(list.toPrettyString());
    } else {
      Table.print(out, list, List.of(columns));
    }
    out.flush();
  }

  /// Prints a single object, with one line per field.
  void print(@Nullable JsonNode item) {
    PrintWriter out = command.commandLine().getOut();
    if (item == null) {
      return;
    }
    if (json) {
      println(item.toPrettyString());
    } else {
      Table.print(out, item);
    }
    out.flush();
  }

  /// Prints the result of a request: as JSON with `--json`, and otherwise as the given sentence.
  void printResult(JsonNode result, String sentence) {
    if (json) {
      print(result);
    } else {
      printText(sentence);
    }
  }

  /// Prints the response of an `explain` endpoint, which predicts how the broker would handle a
  /// message, a subscription or a client. Prints one line for each processing step, followed by the
  /// overall outcome.
  void explain(JsonNode explanation) {
    PrintWriter out = command.commandLine().getOut();
    if (json) {
      println(explanation.toPrettyString());
    } else {
      Table.print(out, explanation.get("steps"), List.of("step", "outcome", "detail"));
      println("=> " + explanation.get("outcome").stringValue());
    }
    out.flush();
  }

  void printText(String text) {
    if (!json) {
      println(text);
    }
  }

  /// Prints text or JSON with control characters escaped, because it may contain input from
  /// clients.
  void println(String text) {
    PrintWriter out = command.commandLine().getOut();
    out.println(Printable.escaped(text));
    out.flush();
  }

  void warn(String text) {
    PrintWriter err = command.commandLine().getErr();
    err.println("relais: " + Printable.escaped(text));
    err.flush();
  }

  /// Prints the size of an output file. Prints nothing if `file` is standard output, a pipe or a
  /// device, because the message could get mixed into the data.
  void printFileSize(Path file) throws IOException {
    if (!FileArguments.isStream(file)) {
      printText("%s: %,d bytes".formatted(file, Files.size(file)));
    }
  }

  /// Returns the value of an environment variable. If it is not set, reads the file named by the
  /// same variable with the suffix `_FILE`, such as `RELAIS_KEY_FILE`.
  static @Nullable String secret(String variable) throws IOException {
    String file = System.getenv(variable + "_FILE");
    return file == null || System.getenv(variable) != null
        ? System.getenv(variable)
        : SavedText.secretIn(Path.of(file));
  }

  /// Whether [#secret] has a value. Does not read the file, because a pipe can be read only once.
  private static boolean hasSecret(String variable) {
    return System.getenv(variable) != null || System.getenv(variable + "_FILE") != null;
  }
}
