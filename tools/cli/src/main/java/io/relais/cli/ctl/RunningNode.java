package io.relais.cli.ctl;

import io.relais.api.ApiFailure;
import io.relais.api.ConfigurationWarnings;
import io.relais.api.LoginTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/// The options that select a running node for `relais doctor` to query. Signing in works as in
/// `relais ctl`.
public final class RunningNode {
  @Option(
      names = "--url",
      paramLabel = "URL",
      description =
          "Also query the node at this API address for its configuration, and how long its users need to"
              + " log in after a restart. Uses RELAIS_KEY or RELAIS_PASSWORD, or prompts for the password.")
  @Nullable String url;

  @Option(
      names = {"-u", "--user"},
      paramLabel = "ACCOUNT",
      description = "With --url: the account to sign in with (default: admin).")
  @Nullable String user;

  @Option(
      names = "--cafile",
      paramLabel = "FILE",
      description = "With --url: trust the CA certificates in this PEM file, for HTTPS.")
  @Nullable Path cafile;

  public boolean isGiven() {
    return url != null;
  }

  public void query(
      CommandSpec command, Consumer<LoginTime> onLoginTime, Consumer<String> onWarning)
      throws IOException {
    var apiOptions = new ApiOptions();
    apiOptions.command = command;
    apiOptions.url = Objects.requireNonNull(url);
    apiOptions.user = user;
    apiOptions.cafile = cafile;
    apiOptions.run(
        api -> {
          onLoginTime.accept(api.call("GET", "/api/v1/users/login-time", null, LoginTime.class));
          try {
            api.call("GET", "/api/v1/configuration/warnings", null, ConfigurationWarnings.class)
                .warnings()
                .forEach(onWarning);
          } catch (ApiFailure e) { // for example, an API key without the required scope
            onWarning.accept("the configuration was not checked: " + e.getMessage());
          }
        });
  }
}
