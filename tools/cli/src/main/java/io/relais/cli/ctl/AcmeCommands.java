package io.relais.cli.ctl;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "acme",
    mixinStandardHelpOptions = true,
    description = "Shows and renews the ACME certificate.")
final class AcmeCommands implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.run(api -> options.print(api.call("GET", "/api/v1/acme", null)));
  }

  @Command(
      name = "renew",
      mixinStandardHelpOptions = true,
      description =
          "Orders a certificate with a new private key now, or skips the retry delay after a failure.")
  int renew(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.run(
        api ->
            apiOptions.printResult(
                requireNonNull(api.call("POST", "/api/v1/acme/renew", null)),
                "requested; 'relais ctl acme' shows the result"));
  }
}
