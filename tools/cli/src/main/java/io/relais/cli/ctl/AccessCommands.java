package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// The commands for users, accounts, API keys, access rules and the audit log. New passwords are
/// read from `RELAIS_NEW_PASSWORD` or a prompt.
final class AccessCommands {

  private AccessCommands() {}

  private static String copied(String kind, int count, String key) {
    return "Copied all %s (%d). The file still takes precedence. Delete %s from the configuration, then run: relais ctl config reload"
        .formatted(kind, count, key);
  }

  @Command(
      name = "users",
      subcommands = GenerateUsers.class,
      mixinStandardHelpOptions = true,
      description = "Lists, adds, changes and removes the users that MQTT clients log in as.")
  static final class Users implements Callable<Integer> {
    private static final String SCRAM =
        "Store a SCRAM verifier, so that the user can log in with SCRAM-SHA-256. A verifier is easier to"
            + " crack than the usual hash.";

    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/users", Map.of(), Lists.ALL, "username", "source", "groups", "scram");
    }

    @Command(
        name = "add",
        mixinStandardHelpOptions = true,
        description =
            "Adds a user. Reads the password from RELAIS_NEW_PASSWORD, or prompts for it.")
    int add(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description = "Add the user to this group. Repeatable.")
            @Nullable List<String> groups,
        @Option(names = "--scram", description = SCRAM) boolean scram,
        @Parameters(paramLabel = "USER", description = "User name.") String username)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call(
                "POST",
                "/api/v1/users",
                Map.of(
                    "username",
                    username,
                    "groups",
                    groups == null ? List.of() : groups,
                    "scram",
                    scram,
                    "password",
                    ApiOptions.newPassword(username)));
            apiOptions.printText("added " + username);
          });
    }

    @Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        description = "Sets the groups of a user. This applies to connected clients too.")
    int groups(
        @Mixin ApiOptions apiOptions,
        @Mixin AllowOrphans orphans,
        @Parameters(index = "0", paramLabel = "USER", description = "User name.") String username,
        @Parameters(
                index = "1..*",
                paramLabel = "GROUP",
                description =
                    "The user's complete list of groups. If omitted, the user is removed from all groups.")
            @Nullable List<String> groups)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call(
                "PUT",
                ApiClient.path("/api/v1/users/{}", orphans.addTo(Map.of()), username),
                Map.of("groups", groups == null ? List.of() : groups));
            apiOptions.printText("changed");
          });
    }

    @Command(
        name = "import",
        mixinStandardHelpOptions = true,
        description =
            "Adds users from a file: CSV with the header username,password[,groups], a JSON array, or a"
                + " password file from mosquitto_passwd or relais passwd.")
    int importFile(
        @Mixin ApiOptions apiOptions,
        @Mixin AllowOrphans orphans,
        @Option(
                names = "--format",
                paramLabel = "FORMAT",
                description =
                    "csv, json or mosquitto. Default: detected from the file extension, otherwise mosquitto.")
            @Nullable String format,
        @Option(
                names = "--encoding",
                paramLabel = "NAME",
                description =
                    "Encoding of a file without a byte order mark, like windows-1252. Default: UTF-8.")
            @Nullable String encoding,
        @Option(names = "--replace", description = "Change existing users.") boolean replace,
        @Option(names = "--dry-run", description = "Only show what would happen.") boolean dryRun,
        @Option(
                names = "--scram",
                description = "For each password that is not hashed yet: " + SCRAM)
            boolean scram,
        @Parameters(paramLabel = "FILE", description = "File to import.") Path file)
        throws IOException {
      int[] refused = {0};
      int code =
          apiOptions.run(
              api -> {
                var query = new LinkedHashMap<String, Object>();
                query.put("format", format == null ? formatOf(file) : format);
                if (encoding != null) {
                  query.put("encoding", encoding);
                }
                query.put("replace", replace);
                query.put("dryRun", dryRun);
                query.put("scram", scram);
                JsonNode result =
                    api.send(
                        "POST",
                        ApiClient.path("/api/v1/users/import", orphans.addTo(query)),
                        Files.readAllBytes(file));
                refused[0] = result.get("refused").intValue();
                if (apiOptions.json) {
                  apiOptions.print(result);
                  return;
                }
                apiOptions.printText(
                    "%s%d added, %d replaced, %d refused"
                        .formatted(
                            dryRun ? "dry run: " : "",
                            result.get("added").intValue(),
                            result.get("replaced").intValue(),
                            refused[0]));
                if (refused[0] > 0) {
                  apiOptions.print(result.get("refusals"), "line", "username", "reason");
                }
              });
      return code == 0 && refused[0] > 0 ? 1 : code;
    }

    @Command(
        name = "copy-to-store",
        mixinStandardHelpOptions = true,
        description =
            "Copies the users from the password file to the store, where you can change them.")
    int copyToStore(@Mixin ApiOptions apiOptions) throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode result = api.call("POST", "/api/v1/users/copy-to-store", null, JsonNode.class);
            if (!result.get("refusals").isEmpty()) {
              apiOptions.print(result.get("refusals"), "username", "reason");
              throw new IOException(
                  "these users were not copied, so keep them in the password file");
            }
            apiOptions.printResult(
                result,
                copied(
                    "users",
                    result.get("added").intValue() + result.get("replaced").intValue(),
                    "authentication.password-file"));
          });
    }

    @Command(
        name = "login-time",
        mixinStandardHelpOptions = true,
        description =
            "Estimates how long the node needs to check all passwords once, as after a restart.")
    int loginTime(@Mixin ApiOptions apiOptions) throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode time = api.call("GET", "/api/v1/users/login-time", null, JsonNode.class);
            apiOptions.printResult(
                time,
                "About %s s. Users: %s, with a slow hash: %s"
                    .formatted(time.get("seconds"), time.get("users"), time.get("slowUsers")));
          });
    }

    private static String formatOf(Path file) {
      String name = file.toString().toLowerCase(Locale.ROOT);
      return name.matches(".*\\.[ct]sv") ? "csv" : name.endsWith(".json") ? "json" : "mosquitto";
    }

    @Command(
        name = "password",
        mixinStandardHelpOptions = true,
        description = "Changes the password of a user.")
    int password(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--scram",
                negatable = true,
                description = SCRAM + " Default: keep the user's current setting.")
            @Nullable Boolean scram,
        @Parameters(paramLabel = "USER", description = "User name.") String username)
        throws IOException {
      return apiOptions.run(
          api -> {
            var change = new HashMap<String, Object>();
            change.put("password", ApiOptions.newPassword(username));
            if (scram != null) {
              change.put("scram", scram);
            }
            api.call("PUT", ApiClient.path("/api/v1/users/{}", Map.of(), username), change);
            apiOptions.printText("changed");
          });
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Removes a user.")
    int remove(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "USER", description = "User name.") String username)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call("DELETE", ApiClient.path("/api/v1/users/{}", Map.of(), username), null);
            apiOptions.printText("removed");
          });
    }
  }

  @Command(
      name = "authentication",
      mixinStandardHelpOptions = true,
      description =
          "Lists the sources that check user names and passwords, in the order they are tried.")
  static final class Authentication implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/authentication",
          Map.of(),
          Lists.ALL,
          "name",
          "configured",
          "accepted",
          "refused");
    }
  }

  @Command(
      name = "accounts",
      mixinStandardHelpOptions = true,
      description = "Lists, adds, changes and removes dashboard and API accounts.")
  static final class Accounts implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list("/api/v1/accounts", Map.of(), Lists.ALL, "username", "role", "createdAt");
    }

    @Command(
        name = "add",
        mixinStandardHelpOptions = true,
        description =
            "Adds an account. Reads the password from RELAIS_NEW_PASSWORD, or prompts for it.")
    int add(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "administrator, operator or viewer.")
            String role,
        @Parameters(paramLabel = "ACCOUNT", description = "Name of the account.") String username)
        throws IOException {
      return apiOptions.run(
          api -> {
            api.call(
                "POST",
                "/api/v1/accounts",
                Map.of(
                    "username",
                    username,
                    "role",
                    role,
                    "password",
                    ApiOptions.newPassword(username)));
            apiOptions.printText("added " + username);
          });
    }

    @Command(
        name = "set",
        mixinStandardHelpOptions = true,
        description = "Changes the role or the password of an account.")
    int set(
        @Mixin ApiOptions apiOptions,
        @Mixin CreatedKeys created,
        @Option(
                names = "--role",
                paramLabel = "ROLE",
                description = "administrator, operator or viewer.")
            @Nullable String role,
        @Option(
                names = "--password",
                description = "Set a new password, read from RELAIS_NEW_PASSWORD or a prompt.")
            boolean password,
        @Parameters(paramLabel = "ACCOUNT", description = "Name of the account.") String username)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, Object> body = new HashMap<>();
            if (role != null) {
              body.put("role", role);
            }
            if (password) {
              body.put("password", ApiOptions.newPassword(username));
            }
            created.changeAccount(apiOptions, api, username, role, body);
          });
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Removes an account.")
    int remove(
        @Mixin ApiOptions apiOptions,
        @Mixin CreatedKeys created,
        @Parameters(paramLabel = "ACCOUNT", description = "Name of the account.") String username)
        throws IOException {
      return apiOptions.run(
          api ->
              created.remove(
                  apiOptions, api, "/api/v1/accounts/{}", username, "account:" + username));
    }
  }

  @Command(
      name = "keys",
      mixinStandardHelpOptions = true,
      description = "Lists, creates and removes API keys.")
  static final class Keys implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/keys",
          Map.of(),
          Lists.ALL,
          "id",
          "name",
          "role",
          "scopes",
          "createdAt",
          "expiresAt",
          "lastUsedAt",
          "createdBy");
    }

    @Command(
        name = "add",
        mixinStandardHelpOptions = true,
        description = "Creates an API key and prints it. The key cannot be shown again.")
    int add(
        @Mixin ApiOptions apiOptions,
        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "administrator, operator or viewer.")
            String role,
        @Option(
                names = "--scope",
                paramLabel = "SCOPE",
                description =
                    "Limit the key to this scope, for example clients:read or publish:write."
                        + " Repeatable.")
            @Nullable List<String> scopes,
        @Parameters(paramLabel = "NAME", description = "Name of the program that uses the API key.")
            String name)
        throws IOException {
      return apiOptions.run(
          api -> {
            Map<String, Object> body = new HashMap<>(Map.of("name", name, "role", role));
            if (scopes != null) {
              body.put("scopes", scopes);
            }
            JsonNode created = api.call("POST", "/api/v1/keys", body, JsonNode.class);
            apiOptions.printResult(created, created.get("key").stringValue());
          });
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Removes an API key.")
    int remove(
        @Mixin ApiOptions apiOptions,
        @Mixin CreatedKeys created,
        @Parameters(paramLabel = "ID", description = "ID of the API key.") String id)
        throws IOException {
      return apiOptions.run(
          api -> created.remove(apiOptions, api, "/api/v1/keys/{}", id, "key:" + id));
    }
  }

  @Command(
      name = "access-rules",
      aliases = "rules",
      mixinStandardHelpOptions = true,
      description =
          "Lists, replaces and tests access rules: who may publish and subscribe to what.")
  static final class RuleList implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.run(
          api ->
              options.print(
                  api.call("GET", "/api/v1/authorization/rules", null, JsonNode.class),
                  "effect",
                  "action",
                  "filter",
                  "username",
                  "clientId",
                  "address",
                  "certificate",
                  "group",
                  "listener",
                  "maxQos",
                  "retain"));
    }

    @Command(
        name = "copy-to-store",
        mixinStandardHelpOptions = true,
        description =
            "Copies the rules from the configuration file to the store, where you can change them.")
    int copyToStore(@Mixin ApiOptions apiOptions) throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode rules =
                api.call("POST", "/api/v1/authorization/rules/copy-to-store", null, JsonNode.class);
            apiOptions.printResult(rules, copied("rules", rules.size(), "authorization.rules"));
          });
    }

    @Command(
        name = "try",
        mixinStandardHelpOptions = true,
        description = "Shows what the rules in a JSON file would change, without applying them.")
    int tryOut(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "FILE", description = "JSON array of rules.") Path file)
        throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode rules = JsonFile.list(file);
            JsonNode tried =
                api.call("POST", "/api/v1/authorization/rules/try", rules, JsonNode.class);
            if (apiOptions.json) {
              apiOptions.print(tried);
              return;
            }
            JsonNode changes = tried.get("changes");
            apiOptions.print(
                changes,
                "action",
                "clientId",
                "username",
                "before",
                "after",
                "ruleBefore",
                "rule",
                "topic");
            apiOptions.printText(
                "%d changes for %d subscriptions and %d recent messages%s"
                    .formatted(
                        changes.size(),
                        tried.get("checkedSubscriptions").intValue(),
                        tried.get("checkedPublishes").intValue(),
                        tried.get("truncated").booleanValue() ? "; there may be more" : ""));
          });
    }

    @Command(
        name = "set",
        mixinStandardHelpOptions = true,
        description =
            "Replaces all rules with those in a JSON file. Use the format that --json prints.")
    int set(
        @Mixin ApiOptions apiOptions,
        @Parameters(paramLabel = "FILE", description = "JSON array of rules.") Path file)
        throws IOException {
      return apiOptions.run(
          api -> {
            JsonNode rules = JsonFile.list(file);
            api.call("PUT", "/api/v1/authorization/rules", rules);
            apiOptions.printText(rules.size() + " rules are in force");
          });
    }
  }

  @Command(
      name = "audit",
      mixinStandardHelpOptions = true,
      description = "Lists changes that were made through the API, newest first.")
  static final class AuditLog implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Mixin Limit limit = new Limit();

    @Override
    public Integer call() throws IOException {
      return options.list(
          "/api/v1/audit",
          Map.of(),
          limit.most,
          "at",
          "who",
          "address",
          "action",
          "before",
          "after");
    }
  }

  @Command(
      name = "password",
      mixinStandardHelpOptions = true,
      description = "Changes the password of your account.")
  static final class ChangePassword implements Callable<Integer> {
    @Mixin ApiOptions options = new ApiOptions();

    @Override
    public Integer call() throws IOException {
      return options.run(
          api -> {
            Map<String, Object> body =
                Map.of(
                    "current", options.password(), "new", ApiOptions.newPassword("your account"));
            api.call("PUT", "/api/v1/session/password", body);
            options.printText("changed");
          });
    }
  }
}
