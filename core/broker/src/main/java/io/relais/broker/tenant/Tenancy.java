package io.relais.broker.tenant;

import io.relais.broker.access.AuthenticationSource;
import io.relais.broker.access.BanList;
import io.relais.broker.access.Client;
import io.relais.protocol.Mount;
import io.relais.protocol.ReasonCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which client ID and which tenant a client has after its login.
///
/// Owner: any thread. When the settings change, this object is replaced.
public final class Tenancy {
  /// @param forTenantsOnly the names of the listeners that accept only clients with a tenant
  /// @param withUsernameAsId the names of the listeners that use the user name as the client ID
  /// @param recorded the users, groups and listeners that have belonged to a tenant. If one of them
  ///   has lost its tenant in these settings, its clients are refused
  public record Settings(
      List<TenantSettings> tenants,
      Set<String> forTenantsOnly,
      Set<String> withUsernameAsId,
      RecordedMembers recorded) {}

  /// The users, groups and listeners that have belonged to a tenant on any node. Each stays
  /// recorded until an operator releases it, so that its clients can be refused if it loses its
  /// tenant.
  public interface RecordedMembers {
    RecordedMembers NONE = unused -> null;

    /// Returns the name of the tenant that a user, group or listener last belonged to, or null.
    /// Called on event loops, so it must not block.
    @Nullable String tenantOf(TenantMember member);

    /// Returns true only if [#tenantOf] returns null for every user, group and listener.
    default boolean isEmpty() {
      return false;
    }

    /// Whether any user or user group is recorded as having belonged to a tenant. Listeners do not
    /// count.
    default boolean includeLogins() {
      return false;
    }
  }

  public static final Tenancy NONE =
      new Tenancy(new Settings(List.of(), Set.of(), Set.of(), RecordedMembers.NONE), Map.of(), "");

  public sealed interface Result {}

  /// A client that is accepted.
  ///
  /// @param tenant the client's tenant, or null if the client has none and so sees the topics of
  ///   all tenants
  public record Placed(Client client, @Nullable Tenant tenant) implements Result {}

  public record Refused(ReasonCode reason, String why) implements Result {}

  private final Settings settings;
  private final NavigableMap<String, Tenant> byPrefix = new TreeMap<>();
  private final Map<String, Tenant> byListener = new HashMap<>();
  private final Map<String, Tenant> byUser = new HashMap<>();
  private final Map<String, Tenant> byGroup = new HashMap<>();
  private final AdmittedClients admitted = new AdmittedClients();

  private Tenancy(Settings settings, Map<String, Tenant> before, String node) {
    this.settings = settings;
    for (TenantSettings tenantSettings : settings.tenants) {
      Tenant tenant =
          Objects.requireNonNullElseGet(
              before.get(tenantSettings.mount().prefix()), () -> new Tenant(tenantSettings, node));
      tenant.change(tenantSettings);
      byPrefix.put(tenantSettings.mount().prefix(), tenant);
      tenantSettings.listeners().forEach(name -> byListener.put(name, tenant));
      tenantSettings.users().forEach(name -> byUser.put(name, tenant));
      tenantSettings.groups().forEach(name -> byGroup.put(name, tenant));
    }
  }

  /// Returns a new instance for changed settings. A tenant whose topic prefix is unchanged keeps
  /// its counters.
  public Tenancy changed(Settings next, String node) {
    return new Tenancy(next, byPrefix, node);
  }

  public Settings settings() {
    return settings;
  }

  public List<Tenant> all() {
    return List.copyOf(byPrefix.values());
  }

  /// The clients that were admitted since the settings changed and that indicate a mistake in the
  /// tenant configuration.
  public AdmittedClients admitted() {
    return admitted;
  }

  /// @param nowMillis the current time on the store's clock
  public void onAdmitted(Client client, BanList bans, long nowMillis) {
    if (!byPrefix.isEmpty()) {
      admitted.add(client, bans, nowMillis);
    }
  }

  /// Determines the client ID and the tenant of a client that has logged in.
  ///
  /// @param givenName the user name in CONNECT. A listener that uses user names as client IDs falls
  ///   back to this name if the client has no verified user name
  public Result admit(Client client, @Nullable String givenName) {
    if (!settings.withUsernameAsId.contains(client.listener())) {
      return place(client);
    }
    String name = client.username() == null ? givenName : client.username();
    return name == null || name.isEmpty()
        ? new Refused(
            ReasonCode.NOT_AUTHORIZED,
            "this listener needs a user name (use-username-as-client-id)")
        : place(client.named(name, null));
  }

  /// Refuses a client whose user name may belong to a tenant but cannot be verified. A node that
  /// has no users configured ignores user names. Without this check, the clients of tenants would
  /// be anonymous clients on such a node, which can see the topics of all tenants.
  ///
  /// @param result the result of [#admit] or [#assume]
  /// @param sourcesOf returns the authentication sources for a listener name
  public Result checkGivenName(
      Result result,
      @Nullable String givenName,
      Function<String, List<AuthenticationSource>> sourcesOf) {
    if (givenName == null
        || !(result instanceof Placed placed)
        || placed.tenant != null
        || placed.client.username() != null
        || !settings.recorded.includeLogins()) {
      return result;
    }
    List<AuthenticationSource> sources = sourcesOf.apply(placed.client.listener());
    return sources.isEmpty() || sources.stream().anyMatch(AuthenticationSource::isConfigured)
        ? result
        : new Refused(
            ReasonCode.NOT_AUTHORIZED,
            "its user name may belong to a tenant, but there are no users to check it against");
  }

  /// Returns the tenant of a client ID with a tenant prefix, such as `$tenant/acme/a`, or null if
  /// the ID belongs to no tenant.
  public @Nullable Tenant of(String clientId) {
    return clientId.startsWith(Mount.RESERVED) ? Mount.find(byPrefix, clientId) : null;
  }

  /// Returns the tenant below whose mount point a topic lies, or null.
  public @Nullable Tenant ofTopic(String topic) {
    return byPrefix.isEmpty() ? null : Mount.find(byPrefix, topic);
  }

  /// Splits a topic or filter such as `acme/a` into its tenant and the name that the tenant's
  /// clients use, `a`.
  public LocalName splitTopic(String topic) {
    Tenant tenant = Mount.find(byPrefix, topic);
    return tenant == null || !tenant.settings().mount().contains(topic)
        ? new LocalName(null, topic)
        : new LocalName(tenant.settings(), tenant.settings().mount().unmounted(topic));
  }

  /// Splits a client ID such as `$tenant/acme/a` into its tenant and the ID that the client itself
  /// uses, `a`.
  public LocalName splitClientId(String clientId) {
    Tenant tenant = of(clientId);
    return tenant == null
        ? new LocalName(null, clientId)
        : new LocalName(tenant.settings(), tenant.settings().mount().unmountedId(clientId));
  }

  /// Like [#admit], but also accepts a client ID with a tenant prefix, as an operator may enter it.
  /// The prefix is trusted, so use this only to explain access decisions, never to admit a real
  /// client.
  public Result assume(Client client, @Nullable String givenName) {
    Tenant named = of(client.clientId());
    if (named == null) {
      return admit(client, givenName);
    }
    Mount mount = named.settings().mount();
    return new Placed(client.named(mount.unmountedId(client.clientId()), mount), named);
  }

  /// Assigns a client to its tenant, if it has one, or refuses the client. May also be called for a
  /// client that has been assigned before.
  public Result place(Client client) {
    Set<Tenant> found = tenantsOf(client);
    if (found.size() > 1) {
      return new Refused(
          ReasonCode.NOT_AUTHORIZED,
          "its listener, user and groups belong to more than one tenant");
    }
    Tenant tenant = found.isEmpty() ? null : found.iterator().next();
    Refused former = refusalOfFormerMember(client, tenant);
    if (former != null) {
      return former;
    }
    if (tenant != null) {
      return new Placed(client.named(client.ownId(), tenant.settings().mount()), tenant);
    }
    if (settings.forTenantsOnly.contains(client.listener())) {
      return new Refused(
          ReasonCode.NOT_AUTHORIZED,
          "it belongs to no tenant. Give its user a tenant, or connect it to a listener with tenants-only: false, where it sees all tenants");
    }
    return !byPrefix.isEmpty() && client.ownId().startsWith(Mount.RESERVED)
        ? new Refused(
            ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
            "client IDs that begin with " + Mount.RESERVED + " belong to tenants")
        : new Placed(client, null);
  }

  /// Returns a refusal if the client's user, group or listener used to belong to a tenant and no
  /// longer does, otherwise null. Without its tenant, such a client would get access to all topics,
  /// or to the topics of the tenant whose listener it uses.
  private @Nullable Refused refusalOfFormerMember(Client client, @Nullable Tenant tenant) {
    if (settings.recorded.isEmpty()) {
      return null;
    }
    Set<String> groups = client.groups();
    String username = client.username();
    if (tenant != null
        && (byUser.containsKey(username) || groups.stream().anyMatch(byGroup::containsKey))) {
      return null;
    }
    List<TenantMember> members = new ArrayList<>();
    if (username != null) {
      members.add(TenantMember.user(username));
    }
    groups.forEach(group -> members.add(TenantMember.group(group)));
    if (tenant == null) {
      members.add(TenantMember.listener(client.listener()));
    }
    for (TenantMember member : members) {
      String last = settings.recorded.tenantOf(member);
      if (last != null && (tenant == null || !last.equals(tenant.settings().name()))) {
        return new Refused(
            ReasonCode.NOT_AUTHORIZED,
            member
                + " has lost its tenant, or the tenant is missing on this node (see 'relais ctl tenants former')");
      }
    }
    return null;
  }

  private Set<Tenant> tenantsOf(Client client) {
    return byPrefix.isEmpty()
        ? Set.of()
        : Stream.concat(
                Stream.of(byListener.get(client.listener()), byUser.get(client.username())),
                client.groups().stream().map(byGroup::get))
            .filter(Objects::nonNull)
            .collect(Collectors.toSet());
  }
}
