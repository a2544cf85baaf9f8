package io.relais.cli.ctl;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `relais ctl tenants`.
@Command(
    name = "tenants",
    mixinStandardHelpOptions = true,
    description = "Lists the tenants, with what they use.")
final class TenantsCommand implements Callable<Integer> {
  @Mixin ApiOptions options = new ApiOptions();

  @Override
  public Integer call() throws IOException {
    return options.list(
        "/api/v1/tenants",
        Map.of(),
        Lists.ALL,
        "name",
        "mountPoint",
        "connections",
        "connectionsMax",
        "sessions",
        "sessionsMax",
        "storedBytes",
        "storedBytesMax");
  }
}
