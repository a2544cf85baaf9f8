package io.relais.node.configuration;

import static io.relais.node.tenant.TenantMembers.ALLOW_ORPHANS;

import io.relais.api.ConfigurationChange;
import io.relais.api.ConfigurationKey;
import io.relais.api.ConfigurationPatch;
import io.relais.api.ConfigurationResult;
import io.relais.api.ConfigurationRevision;
import io.relais.api.ConfigurationWarnings;
import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.api.Problem.FieldError;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.control.Revisions;
import io.relais.broker.control.SecretFields;
import io.relais.node.declared.Declarable;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.node.loader.SettingSecrets;
import io.relais.node.secrets.Secrets;
import io.relais.node.tenant.TenantMembers;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeScope;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.WebService;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The REST endpoints that show and change the configuration of a running node.
///
/// Owner: any thread, guarded by this object's lock, so only one change runs at a time.
public final class ConfigurationEndpoints {
  private static final String DRY_RUN = "dryRun";
  private static final String DRY_RUN_DESCRIPTION = "Only report errors, or what would change";

  private final RunningConfiguration running;
  private final Administration broker;
  private final Revisions revisions;
  private final SettingSecrets secrets;
  private final AuditLog audit;
  private final Reloads reloads;
  private final ChangeReview review;

  public ConfigurationEndpoints(
      RunningConfiguration running,
      Administration broker,
      ConfigurationSchema schema,
      Secrets storedSecrets,
      ChangeReview review,
      AuditLog audit) {
    this.running = running;
    this.reloads = new Reloads(running, review);
    this.broker = broker;
    this.secrets = new SettingSecrets(schema);
    this.revisions =
        new Revisions(
            storedSecrets.collection(
                Revisions.COLLECTION, ConfigurationRevision.class, this::replaceSecrets));
    this.audit = audit;
    this.review = review;
    broker.documentChanges().follow(Revisions.COLLECTION, this::refresh);
  }

  public Reloads reloads() {
    return reloads;
  }

  /// Applies `replacement` to each secret in a configuration revision. It normally also receives
  /// the name under which an operator would re-enter the secret. For older revisions that name is
  /// null, because their secrets are no longer in use.
  private ConfigurationRevision replaceSecrets(
      ConfigurationRevision revision, SecretFields.Replacement replacement) {
    boolean isOld = revisions.hasNewerThan(revision.number());
    return shown(
        revision,
        secrets.replace(
            Revisions.values(revision),
            (name, secret) -> replacement.of(isOld ? null : name, secret)));
  }

  /// Returns the values set through the API, with secrets masked, for an administrator to edit.
  public Map<String, JsonNode> maskedValues() {
    return secrets.masked(revisions.values());
  }

  /// Returns `value` with its masked secrets replaced by the stored secrets, as saving the value
  /// would do.
  public JsonNode unmasked(String key, JsonNode value) {
    return secrets
        .usable(secrets.unmasked(Map.of(key, value), revisions.values()))
        .getOrDefault(key, value);
  }

  /// Applies a configuration change that was made on another node, if this node has not done that
  /// yet.
  public synchronized void refresh() {
    running.follow();
  }

  /// Returns the number of the newest revision, which is the version of all settings.
  public synchronized long state(Call unused) {
    ConfigurationRevision newest = revisions.newest();
    refresh(); // so that the settings that a request then reads are not older
    return newest == null ? 0 : newest.number();
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/configuration",
            Role.OPERATOR,
            "List every setting with its value, where the value comes from, and when changes apply")
        .givesPageOf(ConfigurationKey.class)
        .of(NodeScope.CHOSEN)
        .versioned(this::state)
        .handler(this::keys);
    operations
        .get("/api/v1/configuration/warnings", Role.OPERATOR, "List configuration warnings")
        .gives(ConfigurationWarnings.class)
        .of(NodeScope.CHOSEN)
        .handler(unused -> new ConfigurationWarnings(review.currentWarnings()));
    operations
        .patch(
            "/api/v1/configuration",
            Role.ADMINISTRATOR,
            "Change one or more settings; if any value is invalid, nothing changes")
        .query(DRY_RUN, boolean.class, DRY_RUN_DESCRIPTION)
        .query(ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .takes(ConfigurationPatch.class)
        .gives(ConfigurationResult.class)
        .editsEntries("configuration")
        .versioned(this::state)
        .handler(this::change);
    operations
        .post(
            "/api/v1/configuration/reload",
            Role.ADMINISTRATOR,
            "Reload the configuration file and apply the changes")
        .query(DRY_RUN, boolean.class, DRY_RUN_DESCRIPTION)
        .query(ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .gives(ConfigurationResult.class)
        .of(NodeScope.merged(ConfigurationResult.class, ConfigurationEndpoints::merged))
        .changes(Operation.Change.NONE)
        .handler(this::reload);
    operations
        .get(
            "/api/v1/configuration/revisions",
            Role.OPERATOR,
            "List changes made through the API, newest first")
        .givesPageOf(ConfigurationRevision.class)
        .handler(call -> Pages.of(revisions.newestFirst(), call, id -> inList(revisions.get(id))));
    operations
        .get(
            "/api/v1/configuration/revisions/{number}",
            Role.OPERATOR,
            "Show a change and the resulting values")
        .gives(ConfigurationRevision.class)
        .handler(call -> shown(revision(number(call))));
    operations
        .post(
            "/api/v1/configuration/revisions/{number}/revert",
            Role.ADMINISTRATOR,
            "Restore the values of a revision; 0 resets all changes")
        .query(DRY_RUN, boolean.class, DRY_RUN_DESCRIPTION)
        .query(ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .gives(ConfigurationResult.class)
        .editsEntries("configuration")
        .versioned(this::state)
        .handler(this::revert);
    operations
        .post(
            "/api/v1/configuration/revisions/{number}/undo",
            Role.ADMINISTRATOR,
            "Undo the changes of one revision, and keep those of later revisions")
        .query(DRY_RUN, boolean.class, DRY_RUN_DESCRIPTION)
        .query(ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .gives(ConfigurationResult.class)
        .editsEntries("configuration")
        .versioned(this::state)
        .handler(this::undo);
  }

  private Items<ConfigurationKey> keys(Call call) {
    var keys = new TreeMap<String, ConfigurationKey>();
    running.keys(call.caller().isUnbounded()).forEach(key -> keys.put(key.key(), key));
    return Pages.of(keys.navigableKeySet(), call, keys::get);
  }

  private static @Nullable ConfigurationRevision inList(@Nullable ConfigurationRevision revision) {
    return revision == null ? null : shown(revision, null);
  }

  private ConfigurationRevision shown(ConfigurationRevision revision) {
    Map<String, JsonNode> values = new TreeMap<>();
    secrets
        .usable(Revisions.values(revision))
        .forEach((key, value) -> values.put(key, running.shown(key, value)));
    return shown(revision, values);
  }

  /// Returns a revision for display, with the URLs in its list of changes redacted. Old revisions
  /// may have stored complete URLs, which can contain secrets.
  private static ConfigurationRevision shown(
      ConfigurationRevision revision, @Nullable Map<String, JsonNode> values) {
    List<ConfigurationChange> changes =
        revision.changes().stream()
            .map(
                change ->
                    new ConfigurationChange(
                        change.key(),
                        shown(change.before()),
                        shown(change.after()),
                        change.effect()))
            .toList();
    return new ConfigurationRevision(
        revision.number(),
        revision.at(),
        revision.by(),
        revision.address(),
        revision.reverted(),
        changes,
        values);
  }

  private static @Nullable String shown(@Nullable String value) {
    return value == null ? null : WebService.shown(value);
  }

  private static long number(Call call) {
    String text = call.path("number");
    if (!text.matches("\\d{1,18}")) {
      throw ApiException.notFound("There is no revision '" + text + "'");
    }
    return Long.parseLong(text);
  }

  private ConfigurationRevision revision(long number) {
    ConfigurationRevision found = revisions.get(number);
    if (found == null) {
      throw ApiException.notFound(
          "There is no revision %d; the node keeps the newest %d"
              .formatted(number, Revisions.KEPT_MAX));
    }
    return found;
  }

  // ---- changes

  private synchronized ConfigurationResult change(Call call) {
    ConfigurationPatch patch = call.body(ConfigurationPatch.class);
    if (patch.changes() == null || patch.changes().isEmpty()) {
      throw ApiException.invalid("changes", "is missing or empty");
    }
    Map<String, JsonNode> values = new TreeMap<>(revisions.values());
    var check = new FieldCheck();
    patch
        .changes()
        .forEach(
            (key, value) -> {
              boolean isReset = value == null || value.isNull();
              if (isReset) {
                check.require(values.remove(key) != null, key, "was not set through the API");
              } else {
                check.none(key, running.problemWithSetting(key, value));
                values.putAll(secrets.unmasked(Map.of(key, value), values));
              }
            });
    check.throwIfAny();
    requireScopeAllows(call.caller(), values);
    patch
        .changes()
        .forEach(
            (key, value) -> {
              if (values.containsKey(key)) {
                requireNotSetElsewhere(key);
              }
            });
    return set(call, values, null);
  }

  /// Sets the setting `key` on behalf of another endpoint, which has already checked that the
  /// caller may change that setting.
  public synchronized void put(Call call, String key, JsonNode value) {
    requireNotSetElsewhere(key);
    Map<String, JsonNode> values = new TreeMap<>(revisions.values());
    values.put(key, value);
    set(call, values, null);
  }

  /// @return false if the key is not set
  public synchronized boolean remove(Call call, String key) {
    requireNotSetElsewhere(key);
    Map<String, JsonNode> values = new TreeMap<>(revisions.values());
    if (values.remove(key) == null) {
      return false;
    }
    set(call, values, null);
    return true;
  }

  /// Refuses changes that would let a scoped API key exceed its scopes: changes to secrets,
  /// authentication, and the addresses of other services.
  private void requireScopeAllows(Caller caller, Map<String, JsonNode> values) {
    if (caller.isUnbounded()) {
      return;
    }
    Map<String, JsonNode> before = revisions.values();
    var keys = new TreeSet<>(before.keySet());
    keys.addAll(values.keySet());
    keys.removeIf(
        key -> Objects.equals(before.get(key), values.get(key)) || running.isForScopes(key));
    if (!keys.isEmpty()) {
      throw ApiException.forbidden(
          "%s has scopes; only an API key without scopes may change %s"
              .formatted(caller.name(), String.join(", ", keys)));
    }
  }

  private void requireNotSetElsewhere(String key) {
    String elsewhere = running.setElsewhere(key);
    if (elsewhere != null) {
      throw ApiException.conflict("%s is set in %s; change it there".formatted(key, elsewhere));
    }
  }

  private synchronized ConfigurationResult revert(Call call) {
    long number = number(call);
    Map<String, JsonNode> values = valuesOf(number);
    requireScopeAllows(call.caller(), values);
    return set(call, values, number);
  }

  private Map<String, JsonNode> valuesOf(long number) {
    Map<String, JsonNode> stored = number == 0 ? Map.of() : Revisions.values(revision(number));
    return OriginMigration.valuesOf(number, stored, broker.store());
  }

  private synchronized ConfigurationResult undo(Call call) {
    long number = revision(number(call)).number();
    if (number > 1 && revisions.get(number - 1) == null) {
      throw ApiException.conflict(
          "Revision %d is the oldest that the node keeps, so the values before it are unknown"
              .formatted(number));
    }
    Map<String, JsonNode> before = valuesOf(number - 1);
    Map<String, JsonNode> after = valuesOf(number);
    Map<String, JsonNode> values = new TreeMap<>(revisions.values());
    var keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
    for (String key : keys) {
      if (!Objects.equals(values.get(key), after.get(key))) {
        throw ApiException.conflict(
            "A later revision has changed %s again; undo that revision first".formatted(key));
      }
      values.compute(key, (unused, unused2) -> before.get(key));
    }
    requireScopeAllows(call.caller(), values);
    return set(call, values, null);
  }

  private ConfigurationResult set(
      Call call, Map<String, JsonNode> requested, @Nullable Long reverted) {
    Map<String, JsonNode> values = new TreeMap<>(requested);
    Map<String, JsonNode> currentValues = revisions.values();
    // When reverting, the old revision may contain settings that the API cannot set. Drop such a
    // setting, unless its value is the one that is currently in effect.
    values
        .entrySet()
        .removeIf(
            entry ->
                !entry.getValue().equals(currentValues.get(entry.getKey()))
                    && running.problemWithSetting(entry.getKey(), entry.getValue()) != null);
    Prepared next = prepare(values, call.caller(), call.address(), reverted);
    TenantMembers.Plan reviewed =
        review.review(next.plan.configuration(), call.flag(ALLOW_ORPHANS));
    ConfigurationRevision newRevision = next.revision;
    List<ConfigurationChange> changes = next.changes;
    long last = newRevision.number() - 1;
    if (call.flag(DRY_RUN) || values.equals(currentValues)) {
      return toResult(
          values.equals(currentValues) && last > 0 ? (Long) last : null,
          changes,
          reviewed.warnings());
    }
    applyAndStore(
        next, () -> revisions.add(newRevision, reviewed.records(), DocumentStore.of(broker)));
    audit.note(call, side(changes, true), side(changes, false));
    return toResult(newRevision.number(), changes, reviewed.warnings());
  }

  /// A validated change that has not been applied or stored yet.
  ///
  /// @param changes the complete list of changes; the list in `revision` may be shortened
  record Prepared(
      RunningConfiguration.Plan plan,
      List<ConfigurationChange> changes,
      ConfigurationRevision revision) {}

  Prepared prepare(
      Map<String, JsonNode> values, Caller by, String address, @Nullable Long reverted) {
    int bytes = Json.MAPPER.writeValueAsBytes(values).length;
    if (bytes > Revisions.VALUES_BYTES_MAX) {
      throw ApiException.invalid(
          "changes",
          "all values that are set through the API would take %d bytes, but the limit is %d"
              .formatted(bytes, Revisions.VALUES_BYTES_MAX));
    }
    ConfigurationRevision newest = revisions.newest();
    long number = newest == null ? 1 : newest.number() + 1;
    RunningConfiguration.Plan plan = planOrReject(() -> running.plan(number, values));
    List<ConfigurationChange> changes =
        Stream.concat(plan.changes().stream(), secrets.changes(revisions.values(), values).stream())
            .toList();
    return new Prepared(
        plan,
        changes,
        new ConfigurationRevision(
            number,
            broker.store().calendar().now(),
            by.name(),
            address,
            reverted,
            Revisions.shortened(changes),
            values));
  }

  synchronized void applyAndStore(Prepared next, Runnable storing) {
    apply(next.plan);
    try {
      storing.run();
    } catch (ApiException storeFailure) {
      ConfigurationRevision newest = revisions.newest();
      apply(
          planOrReject(
              () ->
                  newest == null
                      ? running.plan(0, Map.of())
                      : running.plan(newest.number(), Revisions.values(newest))));
      throw storeFailure;
    }
  }

  ChangeReview review() {
    return review;
  }

  public Declarable declarable() {
    return new DeclaredConfiguration(this, running, revisions, secrets, DocumentStore.of(broker));
  }

  private synchronized ConfigurationResult reload(Call call) {
    if (call.flag(DRY_RUN)) {
      RunningConfiguration.Plan plan = planOrReject(running::reload);
      return toResult(
          null,
          plan.changes(),
          review.review(plan.configuration(), call.flag(ALLOW_ORPHANS)).warnings());
    }
    RunningConfiguration.Plan plan;
    List<String> warnings;
    try {
      plan = planOrReject(running::reload);
      warnings = review.review(plan.configuration(), call.flag(ALLOW_ORPHANS)).warnings();
      apply(plan);
    } catch (ApiException e) {
      reloads.onFailed(String.valueOf(e.getMessage()));
      throw e;
    }
    reloads.onApplied(warnings);
    audit.note(call, side(plan.changes(), true), side(plan.changes(), false));
    return toResult(null, plan.changes(), warnings);
  }

  static ConfigurationResult toResult(
      @Nullable Long revision, List<ConfigurationChange> changes, List<String> warnings) {
    return new ConfigurationResult(
        revision,
        changes,
        changes.stream()
            .filter(change -> change.effect().equals("restart"))
            .map(ConfigurationChange::key)
            .toList(),
        null,
        warnings);
  }

  private static Map<String, @Nullable String> side(
      List<ConfigurationChange> changes, boolean before) {
    Map<String, @Nullable String> side = new TreeMap<>();
    changes.forEach(change -> side.put(change.key(), before ? change.before() : change.after()));
    return side;
  }

  private interface Planning {
    RunningConfiguration.Plan make() throws RunningConfiguration.ConfigRejectedException;
  }

  private static RunningConfiguration.Plan planOrReject(Planning planning) {
    try {
      return planning.make();
    } catch (RunningConfiguration.ConfigRejectedException e) {
      List<FieldError> errors = new ArrayList<>(e.errors());
      throw ApiException.invalid(errors);
    }
  }

  private static void apply(RunningConfiguration.Plan plan) {
    try {
      plan.apply();
    } catch (IOException e) {
      throw ApiException.conflict("Nothing was changed: " + e.getMessage());
    }
  }

  private static ConfigurationResult merged(NodeAnswers<ConfigurationResult> parts) {
    return new ConfigurationResult(
        null,
        parts.answers().stream().flatMap(part -> part.changes().stream()).distinct().toList(),
        parts.answers().stream().flatMap(part -> part.restart().stream()).distinct().toList(),
        parts.missing(),
        parts.answers().stream().flatMap(part -> part.warnings().stream()).distinct().toList());
  }
}
