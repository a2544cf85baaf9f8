package io.relais.node.config;

import io.relais.api.Role;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Single sign-on to the dashboard with OpenID Connect.
public record OidcConfiguration(
    @Key("URL of the provider, without `/.well-known/openid-configuration`.") String issuer,
    @Key("Client ID under which Relais is registered with the provider.") String clientId,
    @Key(value = "Client secret. By default, Relais is a public client.", secret = true)
        @Nullable String clientSecret,
    @Key(
            "URL at which browsers reach the dashboard. The redirect URI is this URL followed by `/sso`.")
        String dashboardUrl,
    @Key("Groups with the `administrator` role.") List<String> administrators,
    @Key("Groups with the `operator` role.") List<String> operators,
    @Key("Groups with the `viewer` role.") List<String> viewers,
    @Key(
            value = "Claim with the groups. It can be a path, like `realm_access.roles`.",
            defaultValue = "groups")
        String groupsClaim,
    @Key(
            value =
                "Claim with the user name. If the claim is missing, Relais uses `email` or `sub`.",
            defaultValue = "preferred_username")
        String usernameClaim,
    @Key(
            "Scopes to request in addition to `openid`. Default: `profile`, `email`, and `groups` if the"
                + " provider allows it for this client.")
        List<String> scopes,
    @Key(value = "Provider name shown on the sign-in page.", defaultValue = "SSO") String name,
    @Key(value = "Time until a user must sign in again. Up to 7d.", defaultValue = "8h")
        Duration sessionExpiry,
    @Key(
            value =
                "File with the CA certificates to trust for the provider, instead of the JDK's trust store.",
            mustExist = true)
        @Nullable Path ca,
    @Key(
            value = "Allows `http` to other machines. Anyone on the network path can then sign in.",
            defaultValue = "false")
        boolean insecure,
    @Key(
            "URL at which the node reaches `issuer` if browsers use a different address, like"
                + " `http://keycloak:8080/realms/plant`.")
        @Nullable String internalUrl,
    @Key(
            value =
                "How often Relais checks with the provider that a user still has a role. Up to 1h. `0s`:"
                    + " only at sign-in.",
            defaultValue = "2m")
        Duration recheck) {

  public OidcConfiguration {
    administrators = List.copyOf(administrators);
    operators = List.copyOf(operators);
    viewers = List.copyOf(viewers);
    scopes = List.copyOf(scopes);
    Violations violations = new Violations();
    checkUrl("issuer", issuer, insecure, violations);
    checkUrl("dashboard-url", dashboardUrl, insecure, violations);
    violations.require(
        !issuer.contains("/.well-known/"), "issuer", "must end before /.well-known/");
    violations.require(
        !dashboardUrl.matches(".*[^/]/sso/?"),
        "dashboard-url",
        "is the redirect URI; leave out /sso");
    violations.require(!clientId.isBlank(), "client-id", "is empty; copy it from the provider");
    violations.require(
        !administrators.isEmpty() || !operators.isEmpty() || !viewers.isEmpty(),
        "administrators",
        "is empty, as are operators and viewers, so nobody could sign in; add a group");
    violations.require(!groupsClaim.isBlank(), "groups-claim", "is empty; name a claim");
    violations.range("session-expiry", sessionExpiry, Duration.ofSeconds(1), Duration.ofDays(7));
    if (internalUrl != null) {
      checkUrl("internal-url", internalUrl, insecure, violations);
    }
    violations.range("recheck", recheck, Duration.ZERO, Duration.ofHours(1));
    violations.throwIfAny();
  }

  private static void checkUrl(String key, String url, boolean insecure, Violations violations) {
    String problem =
        url.contains("?") || url.contains("#")
            ? "must end before ? or #"
            : WebAddress.problem(url, insecure);
    violations.require(problem == null, key, String.valueOf(problem), "insecure");
  }

  /// Returns the highest role that any of these groups has, or null if none of them has a role.
  public @Nullable Role roleOf(List<String> given) {
    // Keycloak sends groups as paths, such as `/admins`. Strip only the leading slash, so that the
    // subgroup `/team/admins` does not count as `admins`.
    List<String> groups =
        given.stream().flatMap(group -> Stream.of(group, group.replaceFirst("^/", ""))).toList();
    if (groups.stream().anyMatch(administrators::contains)) {
      return Role.ADMINISTRATOR;
    }
    if (groups.stream().anyMatch(operators::contains)) {
      return Role.OPERATOR;
    }
    return groups.stream().anyMatch(viewers::contains) ? Role.VIEWER : null;
  }

  /// Returns the page to which the provider redirects users after they sign in.
  public String redirectUri() {
    return dashboardUrl.replaceFirst("/$", "") + "/sso";
  }

  @Override
  public String toString() {
    return "OidcConfiguration[" + issuer + "]"; // keeps the client secret out of logs
  }
}
