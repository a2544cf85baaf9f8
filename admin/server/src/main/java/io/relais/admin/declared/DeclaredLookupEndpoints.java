package io.relais.admin.declared;

import static java.util.Objects.requireNonNull;

import io.relais.api.DeclaredLookup;
import io.relais.api.Role;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.node.configuration.ConfigurationEndpoints;
import io.relais.node.declared.Declarations;
import io.relais.node.declared.WebhookEntries;
import io.relais.rest.Call;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.function.Function;

/// The endpoint that reports which users, settings or other entries are declared, that is, managed
/// from files by `relais ctl apply`. This is a separate endpoint instead of a field of each entry,
/// because clients would send such a field back when they edit the entry.
///
/// Owner: any thread. Limits: the size of a request body limits the number of names in one lookup.
public record DeclaredLookupEndpoints(DocumentStore store, ConfigurationEndpoints configuration) {

  /// Where one kind of resource, such as bridges, appears in the files that `relais ctl apply`
  /// reads.
  ///
  /// @param listPath the path of the endpoint that lists this kind of resource. Asking whether the
  ///   files manage a resource needs the same role and scope as that endpoint
  /// @param entriesOf maps a resource's name to the keys in `section` that could define it, for
  ///   example the bridge `cloud` to `bridges.cloud`
  private record Location(
      String listPath, String section, Function<String, List<String>> entriesOf) {}

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/declared/lookup",
            Role.VIEWER,
            "Check which of these names are declared in files; also needs the role and scope for listing"
                + " that kind of resource")
        .readOnly()
        .takes(DeclaredLookup.class)
        .givesArrayOf(String.class)
        .handler(call -> lookUp(call, operations));
  }

  private List<String> lookUp(Call call, Operations operations) {
    DeclaredLookup lookup = call.body(DeclaredLookup.class);
    new FieldCheck()
        .require(lookup.kind() != null, "kind", "is missing")
        .require(
            lookup.names() != null && !lookup.names().contains(null),
            "names",
            "must be a list of strings")
        .throwIfAny();
    Location location = locate(lookup.kind());
    Operation list = operations.find("GET", "/api/v1/" + location.listPath);
    if (list == null) {
      throw ApiException.notFound("This node runs without the feature for " + location.listPath);
    }
    call.caller().needs(requireNonNull(list.role()), list.scope());
    return lookup.names().stream().filter(name -> isDeclared(location, name)).toList();
  }

  private Location locate(DeclaredLookup.Kind kind) {
    return switch (kind) {
      case USERS -> new Location("users", "users", List::of);
      case ACCESS_RULES -> new Location("authorization/rules", "access-rules", name -> List.of(""));
      case API_KEYS -> new Location("keys", "api-keys", List::of);
      case CHANNELS -> new Location("channels", "channels", List::of);
      case BOARDS -> new Location("boards", "boards", List::of);
      case DEVICES -> new Location("discovery/custom", "devices", List::of);
      case DATA_RULES -> inConfiguration("rules", name -> "telemetry.rules." + name);
      case SINKS -> inConfiguration("sinks", name -> "telemetry.sinks." + name);
      case SOURCES -> inConfiguration("sources", name -> "telemetry.sources." + name);
      case BRIDGES -> inConfiguration("bridges", name -> "bridges." + name);
      case QUEUES -> inConfiguration("queues", name -> "queues." + name);
      case STREAMS -> inConfiguration("streams", name -> "streams." + name);
      case WEBHOOKS -> inConfiguration("webhooks", WebhookEntries::named);
      case LISTENERS -> inConfiguration("listeners", name -> "listeners");
      case TENANTS -> inConfiguration("tenants", name -> "tenants." + name);
      case SETTINGS ->
          new Location(
              "configuration", "configuration", new StoredSettings(configuration)::entriesOf);
    };
  }

  private static Location inConfiguration(String listPath, Function<String, String> entryOf) {
    return new Location(listPath, "configuration", entryOf.andThen(List::of));
  }

  private boolean isDeclared(Location location, String name) {
    return location.entriesOf.apply(name).stream()
        .anyMatch(entry -> Declarations.isDeclared(store, location.section, entry));
  }
}
