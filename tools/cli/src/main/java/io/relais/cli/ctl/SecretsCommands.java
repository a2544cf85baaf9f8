package io.relais.cli.ctl;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "secrets",
    mixinStandardHelpOptions = true,
    description = "Shows whether backups reveal the stored secrets, and which secrets are missing.")
final class SecretsCommands implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.run(api -> options.print(api.call("GET", "/api/v1/store/secrets", null)));
  }

  @Command(
      name = "confirm-copy",
      mixinStandardHelpOptions = true,
      description =
          "Confirms that you have a copy of secret.key, which clears the secret-key-not-copied alarm.")
  int confirmCopy(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.run(
        api -> {
          api.call("PUT", "/api/v1/store/secrets/key-copy", null);
          apiOptions.printText("The copy of the encryption key is confirmed.");
        });
  }
}
