package io.relais.node.tenant;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import io.relais.api.FormerMember;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.TenantMember;
import io.relais.broker.tenant.TenantSettings;
import io.relais.node.config.Configuration;
import io.relais.node.loader.RecordedTenants;
import io.relais.protocol.Mount;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.Documents;
import io.relais.storage.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records every user, group and listener that is assigned to a tenant, called its members. If a
/// recorded member has no tenant on a node, the node refuses its clients, so that they cannot
/// connect without the tenant's restrictions. The cause does not matter: a removal, a revert, an
/// edited file, or a revision that the node cannot apply. A record is deleted only when an operator
/// releases the member ([#release]).
///
/// Owner: any thread. Limits: the memory limit of one document collection.
public final class TenantMembers implements Tenancy.RecordedMembers {
  public static final String COLLECTION = "tenant-members";

  /// The query parameter with which a caller confirms a change that leaves users without a tenant.
  public static final String ALLOW_ORPHANS = "allowOrphans";

  public static final String ALLOW_ORPHANS_MEANING =
      "Make the change even if it leaves users without a tenant. They are refused until you release them";

  private static final Logger LOG = LoggerFactory.getLogger(TenantMembers.class);
  private static final int NAMED_MAX = 5;

  /// The users that can be enumerated: users in the store and in the password file.
  public record KnownUsers(
      Supplier<Collection<String>> names, Function<String, List<String>> groups) {}

  /// @param records the commands that record which users, groups and listeners belong to tenants.
  ///   They must be stored together with the change, and before any users that the change stores
  public record Plan(List<Command> records, List<String> warnings) {}

  private record Entry(String tenant) {}

  private record MountPoint(String prefix) {}

  private final DocumentStore store;
  private final DocumentCollection<Entry> entries;
  private final DocumentCollection<MountPoint> mountPoints; // by the name of the tenant
  private final KnownUsers users;

  public TenantMembers(DocumentStore store, KnownUsers users) {
    this.store = store;
    this.entries = new DocumentCollection<>(store, COLLECTION, Entry.class);
    this.mountPoints = new DocumentCollection<>(store, "tenant-mounts", MountPoint.class);
    this.users = users;
  }

  @Override
  public @Nullable String tenantOf(TenantMember member) {
    Entry entry = entries.get(id(member));
    return entry == null ? null : entry.tenant;
  }

  @Override
  public boolean includeLogins() {
    NavigableSet<String> ids = entries.ids();
    return Stream.of(TenantMember.user(""), TenantMember.group(""))
        .map(TenantMembers::id)
        .anyMatch(prefix -> requireNonNullElse(ids.ceiling(prefix), "").startsWith(prefix));
  }

  @Override
  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /// Reads which tenant assignments have been recorded. It reads the store directly, so it also
  /// works before the broker is running.
  public static RecordedTenants recordedIn(Documents documents) {
    Set<String> ids = documents.all(COLLECTION).keySet();
    String prefix = id(TenantMember.listener(""));
    return new RecordedTenants(
        !ids.isEmpty(),
        ids.stream()
            .filter(id -> id.startsWith(prefix))
            .map(id -> id.substring(prefix.length()))
            .collect(Collectors.toSet()));
  }

  private static String id(TenantMember member) {
    return member.kind().label() + "/" + member.name();
  }

  /// Maps each user, group and listener that is assigned to a tenant to the name of that tenant.
  private static Map<TenantMember, String> membersIn(Configuration configuration) {
    Map<TenantMember, String> members = new LinkedHashMap<>();
    configuration
        .tenants()
        .forEach(
            (name, tenant) -> {
              tenant.users().forEach(user -> members.put(TenantMember.user(user), name));
              tenant.groups().forEach(group -> members.put(TenantMember.group(group), name));
              tenant.listeners().forEach(port -> members.put(TenantMember.listener(port), name));
            });
    return members;
  }

  /// Records which users, groups and listeners belong to tenants, for a configuration that did not
  /// come through this node's API, such as one from the file. Does not block.
  public void record(Configuration configuration) {
    var unused = tryRecord(configuration).thenAccept(TenantMembers::logFailures);
  }

  /// @return the users, groups and listeners whose tenant could not be recorded, each with the
  ///   reason
  CompletableFuture<List<String>> tryRecord(Configuration configuration) {
    List<CompletableFuture<Optional<String>>> failures = new ArrayList<>();
    unrecorded(membersIn(configuration))
        .forEach(
            (member, tenant) ->
                failures.add(
                    store
                        .submit(recordOf(member, tenant))
                        .thenApply(TenantMembers::reasonIfRefused)
                        .exceptionally(error -> Optional.of(String.valueOf(error.getMessage())))
                        .thenApply(reason -> reason.map(text -> member + " (" + text + ")"))));
    return CompletableFuture.allOf(failures.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            unused -> failures.stream().flatMap(failure -> failure.join().stream()).toList());
  }

  private static Optional<String> reasonIfRefused(Outcome outcome) {
    return outcome instanceof Outcome.Refused refused
        ? Optional.of(refused.why())
        : Optional.empty();
  }

  private static void logFailures(List<String> failures) {
    if (!failures.isEmpty()) {
      LOG.error(
          "These members of tenants were not recorded, so removing their tenant would not lock them out: {}",
          firstOf(failures));
    }
  }

  private Map<TenantMember, String> unrecorded(Map<TenantMember, String> members) {
    Map<TenantMember, String> missing = new LinkedHashMap<>(members);
    missing.entrySet().removeIf(member -> member.getValue().equals(tenantOf(member.getKey())));
    return missing;
  }

  private Command recordOf(TenantMember member, String tenant) {
    return entries.change(id(member), new Entry(tenant));
  }

  /// Records the mount points, so that the next start can tell whether they have changed. Does not
  /// block.
  public void recordMounts(List<TenantSettings> tenants) {
    Set<String> removed = new HashSet<>(mountPoints.ids());
    for (TenantSettings tenant : tenants) {
      removed.remove(tenant.name());
      if (!tenant.mount().equals(recordedMount(tenant.name()))) {
        mountPoints.putLater(tenant.name(), new MountPoint(tenant.mount().prefix()));
      }
    }
    removed.forEach(mountPoints::dropLater);
  }

  @Nullable Mount recordedMount(String tenant) {
    MountPoint recorded = mountPoints.get(tenant);
    return recorded == null ? null : new Mount(recorded.prefix);
  }

  /// Finds the tenants that `configuration` has renamed since their members were recorded.
  ///
  /// @return the previous names, keyed by the name in `configuration`
  Map<String, Set<String>> previousNames(Configuration configuration) {
    Map<String, Set<String>> previous = new HashMap<>();
    membersIn(configuration)
        .forEach(
            (member, tenant) -> {
              String recorded = tenantOf(member);
              if (recorded != null && !configuration.tenants().containsKey(recorded)) {
                previous.computeIfAbsent(tenant, unused -> new HashSet<>()).add(recorded);
              }
            });
    return previous;
  }

  // ---- changes

  /// Checks a change to tenants, users, or both.
  ///
  /// @param changedUsers maps each changed user to the new groups, or to null if the user is
  ///   deleted
  /// @throws ApiException if known users would lose their tenant and `allowsOrphans` is false
  public Plan plan(
      Configuration from,
      Configuration to,
      Map<String, @Nullable List<String>> changedUsers,
      boolean allowsOrphans) {
    var change = new Change(from, to, allowsOrphans);
    Map<TenantMember, String> all = new HashMap<>();
    if (!change.before.equals(change.after)) {
      all.putAll(change.before);
      all.putAll(change.after);
      users.names().get().stream()
          .filter(name -> !changedUsers.containsKey(name))
          .forEach(name -> change.add(name, users.groups().apply(name)));
    }
    changedUsers.forEach(
        (name, groups) -> {
          if (groups != null) {
            change.add(name, groups);
          }
        });
    if (!change.orphans.isEmpty()) {
      throw ApiException.invalid(
          "tenants",
          "would lose users, and leave them without a tenant: " + refusal(change.orphans));
    }
    all.putAll(change.unprotected);
    List<Command> records = new ArrayList<>();
    unrecorded(all).forEach((member, tenant) -> records.add(recordOf(member, tenant)));
    return new Plan(records, change.warnings());
  }

  /// Checks group changes for individual users, which are stored one at a time.
  public final class GroupChanges {
    private final Change change;

    private GroupChanges(Configuration configuration, boolean allowsOrphans) {
      change = new Change(configuration, configuration, allowsOrphans);
    }

    /// Returns why a user must not get these groups, or null if the change is allowed.
    public @Nullable String problem(String username, List<String> groups) {
      change.add(username, groups);
      String tenant = change.orphans.remove(username);
      return tenant == null
          ? null
          : "would leave a user without a tenant: " + refusal(Map.of(username, tenant));
    }

    /// Records the last tenant of a user who is leaving that tenant's group, so that the user
    /// cannot connect without a tenant. Call this after [#problem], and before the user is stored.
    public void recordIfOrphaned(String username) {
      TenantMember user = TenantMember.user(username);
      String tenant = change.unprotected.remove(user);
      if (tenant != null) {
        entries.put(id(user), new Entry(tenant));
      }
    }
  }

  public GroupChanges groupChanges(Configuration current, boolean allowsOrphans) {
    return new GroupChanges(current, allowsOrphans);
  }

  private static String refusal(Map<String, String> orphans) {
    return ("%s. Delete such users, or give them another tenant."
            + " To lock them out instead, repeat the change with --allow-orphans (in the API, %s)")
        .formatted(
            firstOf(
                orphans.entrySet().stream()
                    .map(user -> user.getKey() + " of " + user.getValue())
                    .toList()),
            ALLOW_ORPHANS);
  }

  private static String firstOf(List<?> all) {
    return all.stream().limit(NAMED_MAX).map(Object::toString).collect(joining(", "))
        + (all.size() > NAMED_MAX ? " and " + (all.size() - NAMED_MAX) + " more" : "");
  }

  private final class Change {
    final Map<TenantMember, String> before;
    final Map<TenantMember, String> after;
    // maps each user who would lose their tenant to that tenant; any such user makes the change
    // fail
    final SortedMap<String, String> orphans = new TreeMap<>();
    // maps each user who leaves a tenant's group to that tenant, which must now be recorded for the
    // user individually
    final Map<TenantMember, String> unprotected = new LinkedHashMap<>();
    private final boolean allowsOrphans;

    Change(Configuration from, Configuration to, boolean allowsOrphans) {
      before = membersIn(from);
      after = from.tenants().equals(to.tenants()) ? before : membersIn(to);
      this.allowsOrphans = allowsOrphans;
    }

    void add(String username, List<String> groups) {
      if (tenantOf(username, groups, after::get) != null) {
        return;
      }
      List<String> oldGroups = users.groups().apply(username);
      String lost = tenantOf(username, oldGroups, before::get);
      if (lost != null && !allowsOrphans) {
        orphans.put(username, lost);
        return;
      }
      // Users without a tenant are refused if a former tenant is recorded for them or for one of
      // their groups. A group's record no longer covers a user who leaves the group, so that user
      // needs an individual record.
      String last = tenantOf(username, oldGroups, this::lastTenantOf);
      if (last != null && tenantOf(username, groups, this::lastTenantOf) == null) {
        unprotected.put(TenantMember.user(username), last);
      }
    }

    private @Nullable String lastTenantOf(TenantMember member) {
      String tenant = before.get(member);
      return tenant == null ? TenantMembers.this.tenantOf(member) : tenant;
    }

    private static @Nullable String tenantOf(
        String username, List<String> groups, Function<TenantMember, @Nullable String> lookup) {
      return Stream.concat(
              Stream.of(TenantMember.user(username)), groups.stream().map(TenantMember::group))
          .map(lookup)
          .filter(Objects::nonNull)
          .findFirst()
          .orElse(null);
    }

    List<String> warnings() {
      Map<String, List<TenantMember>> lostByTenant = new TreeMap<>();
      Stream.concat(before.entrySet().stream(), unprotected.entrySet().stream())
          .filter(member -> !after.containsKey(member.getKey()))
          .forEach(
              member ->
                  lostByTenant
                      .computeIfAbsent(member.getValue(), unused -> new ArrayList<>())
                      .add(member.getKey()));
      return lostByTenant.entrySet().stream()
          .map(
              lost ->
                  ("These members leave the tenant %1$s: %2$s. Their clients are refused until they"
                          + " have a tenant again, or you run 'relais ctl tenants release %1$s'")
                      .formatted(lost.getKey(), firstOf(lost.getValue())))
          .toList();
    }
  }

  // ---- former members

  /// Returns the former members, keyed by ID. These are the users, groups and listeners that are
  /// recorded as belonging to a tenant, but have no tenant in the `current` configuration.
  public NavigableMap<String, FormerMember> former(Configuration current) {
    Map<TenantMember, String> members = membersIn(current);
    Set<String> lost = new HashSet<>(entries.ids());
    members.keySet().forEach(member -> lost.remove(id(member)));
    NavigableMap<String, FormerMember> former = new TreeMap<>();
    for (String id : lost) {
      String[] kindAndName = id.split("/", 2);
      String name = kindAndName[1];
      boolean hasTenantByGroup =
          id.equals(id(TenantMember.user(name)))
              && Change.tenantOf(name, users.groups().apply(name), members::get) != null;
      Entry entry = hasTenantByGroup ? null : entries.get(id);
      if (entry != null) {
        former.put(id, new FormerMember(entry.tenant, kindAndName[0], name));
      }
    }
    return former;
  }

  /// Deletes the records of the selected users, groups and listeners that have lost their tenant,
  /// so that their clients may connect without one.
  ///
  /// @return the released members
  public List<FormerMember> release(Configuration current, Predicate<FormerMember> selected) {
    NavigableMap<String, FormerMember> released = former(current);
    released.values().removeIf(selected.negate());
    entries.dropAll(List.copyOf(released.keySet()));
    return List.copyOf(released.values());
  }
}
