package io.relais.cli.ctl;

import io.relais.api.ApiClient;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/// `relais ctl tenants`.
@Command(
    name = "tenants",
    mixinStandardHelpOptions = true,
    description = "Lists tenants and their resource usage.")
final class TenantsCommand implements Callable<Integer> {
  private static final String[] MEMBER_COLUMNS = {"tenant", "kind", "name"};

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
        "storedBytesMax",
        "queues",
        "queuesMax");
  }

  @Command(
      name = "former",
      mixinStandardHelpOptions = true,
      description =
          "Lists the users, groups and listeners that are refused because they have lost their tenant.")
  int former(@Mixin ApiOptions apiOptions) throws IOException {
    return apiOptions.list("/api/v1/tenants/former-members", Map.of(), Lists.ALL, MEMBER_COLUMNS);
  }

  @Command(
      name = "release",
      mixinStandardHelpOptions = true,
      description =
          "Lets the former members of a tenant connect without a tenant. They can then see the topics of all tenants.")
  int release(
      @Mixin ApiOptions apiOptions,
      @Parameters(index = "0", paramLabel = "TENANT", description = "Name of the tenant.")
          String tenant,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "MEMBER",
              description = "Release only the user, group or listener with this name.")
          @Nullable String member)
      throws IOException {
    Map<String, String> query = member == null ? Map.of() : Map.of("member", member);
    String path = ApiClient.path("/api/v1/tenants/{}/release", query, tenant);
    return apiOptions.run(
        api -> {
          apiOptions.print(api.call("POST", path, null, JsonNode.class), MEMBER_COLUMNS);
          apiOptions.warn(
              "these members are released. Their clients now see all tenants, unless their user,"
                  + " a group or their listener is still a former member");
        });
  }
}
