package io.relais.node.configuration;

import static io.relais.node.declared.WebhookEntries.WEBHOOKS;

import io.relais.api.Json;
import io.relais.broker.control.DocumentStore;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.control.Revisions;
import io.relais.node.config.Configuration;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import io.relais.node.declared.WebhookEntries;
import io.relais.node.loader.SettingSecrets;
import io.relais.node.tenant.TenantMembers;
import io.relais.runtime.problem.ApiException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The `configuration` section of a declaration (the files that `relais ctl apply` applies). It
/// contains the settings that the API can set, nested as in relais.yaml.
record DeclaredConfiguration(
    ConfigurationEndpoints calls,
    RunningConfiguration running,
    Revisions revisions,
    SettingSecrets secrets,
    DocumentStore documents)
    implements Declarable {

  @Override
  public String section() {
    return "configuration";
  }

  @Override
  public Object export() {
    ObjectNode root = Json.MAPPER.createObjectNode();
    calls
        .maskedValues()
        .forEach(
            (key, value) -> {
              if (running.problemWithSetting(key, value) == null
                  && running.setElsewhere(key) == null) {
                List<String> path = List.of(key.split("\\.", -1));
                ObjectNode within = root;
                for (String step : path.subList(0, path.size() - 1)) {
                  within = within.withObjectProperty(step);
                }
                within.set(path.getLast(), value);
              }
            });
    return root;
  }

  @Override
  public Map<String, JsonNode> entries(JsonNode section) {
    Map<String, JsonNode> all = new TreeMap<>();
    Declarable.super.entries(section).forEach((key, value) -> flatten(key, value, all));
    return all;
  }

  private void flatten(String key, JsonNode value, Map<String, JsonNode> all) {
    if (key.equals(WEBHOOKS) && value.isArray()) {
      for (JsonNode webhook : value) {
        putOnce(WebhookEntries.of(webhook), webhook, all);
      }
    } else if (value.isObject()
        && !value.isEmpty()
        && running.problemWithSetting(key, Json.MAPPER.createObjectNode()) != null) {
      value.forEachEntry((name, inner) -> flatten(key + "." + name, inner, all));
    } else {
      putOnce(key, value, all);
    }
  }

  private static void putOnce(String key, JsonNode value, Map<String, JsonNode> all) {
    if (all.put(key, value) != null) {
      throw ApiException.invalid(key, "is declared twice");
    }
  }

  /// Merges the webhooks from the files of `relais ctl apply` into the stored list. Webhooks are
  /// stored as one list, but `relais ctl apply` tracks them individually.
  private static Map<String, JsonNode> withWholeWebhooks(
      Map<String, JsonNode> declared, Set<String> removed, Map<String, JsonNode> before) {
    Predicate<String> isWebhook = WebhookEntries::isEntry;
    if (Stream.concat(declared.keySet().stream(), removed.stream()).noneMatch(isWebhook)) {
      return declared;
    }
    Map<String, JsonNode> webhooks = new LinkedHashMap<>();
    before
        .getOrDefault(WEBHOOKS, Json.MAPPER.missingNode())
        .forEach(webhook -> webhooks.put(WebhookEntries.of(webhook), webhook));
    webhooks.keySet().removeAll(removed);
    Map<String, JsonNode> keys = new TreeMap<>();
    declared.forEach((key, value) -> (isWebhook.test(key) ? webhooks : keys).put(key, value));
    keys.put(WEBHOOKS, Json.MAPPER.createArrayNode().addAll(webhooks.values()));
    return keys;
  }

  /// Rejects a data rule whose alarms refer to a notification channel that would not exist after
  /// the changes, because those alarms would notify nobody.
  private void checkChannels(JsonNode rule, boolean isChanged, ChangeSet changes) {
    for (JsonNode channels : rule.path("alarms").findValues("channels")) {
      for (JsonNode channel : channels) {
        String name = channel.asString("");
        boolean isUnknown =
            !documents.texts("channels").containsKey(name) && !changes.has("add", "channels", name);
        if (changes.has("remove", "channels", name) || isChanged && isUnknown) {
          throw ApiException.invalid(
              "alarms",
              "names the channel '" + name + "', which would not exist; declare it in channels");
        }
      }
    }
  }

  @Override
  public void plan(Map<String, JsonNode> declared, Set<String> removed, ChangeSet changes) {
    synchronized (calls) {
      Map<String, JsonNode> before = revisions.values();
      Map<String, JsonNode> values = new TreeMap<>(before);
      values.keySet().removeAll(removed);
      changes.each(
          withWholeWebhooks(declared, removed, before),
          JsonNode.class,
          (key, value) -> values.putAll(checked(key, value, before)));
      changes.each(
          values,
          JsonNode.class,
          (key, value) -> checkChannels(value, !value.equals(before.get(key)), changes));
      if (values.equals(before)) {
        review(running.configuration(), changes);
      } else {
        ConfigurationEndpoints.Prepared next =
            calls.prepare(values, changes.caller(), changes.address(), null);
        review(next.plan().configuration(), changes);
        describe(before, values, changes);
        changes.needsRestart(
            ConfigurationEndpoints.toResult(null, next.changes(), List.of()).restart());
        changes.add(() -> revisions.creation(next.revision()));
        changes.around(
            commit -> {
              calls.applyAndStore(next, commit);
              revisions.trim();
            });
      }
    }
  }

  /// Checks the effect of the new configuration on tenants and stored data. The check is deferred
  /// until the changes for all sections of the applied files are known, because other sections can
  /// also remove a user from a tenant.
  private void review(Configuration next, ChangeSet changes) {
    changes.afterAllSections(
        () -> {
          TenantMembers.Plan plan =
              calls
                  .review()
                  .review(
                      next,
                      changes.changedUsers(),
                      changes.changedRules(),
                      changes.allowsOrphans());
          changes.addFirst(plan.records());
          changes.warn(plan.warnings());
        });
  }

  private Map<String, JsonNode> checked(String key, JsonNode value, Map<String, JsonNode> before) {
    String elsewhere = running.setElsewhere(key);
    new FieldCheck()
        .none(
            "",
            key.equals("authorization.rules")
                ? "has its own section, access-rules"
                : running.problemWithSetting(key, value))
        .require(elsewhere == null, "", "is set in " + elsewhere + "; remove it there or here")
        .throwIfAny();
    Map<String, JsonNode> given = Map.of(key, value);
    Map<String, JsonNode> whole =
        secrets.unmasked(given, before.containsKey(key) ? Map.of(key, before.get(key)) : Map.of());
    if (!secrets.masked(whole).equals(secrets.masked(given))) {
      throw ApiException.invalid(
          "",
          "has "
              + KEPT
              + ", but no secret is stored for this address; provide it with from-file or from-env");
    }
    return whole;
  }

  private void describe(
      Map<String, JsonNode> before, Map<String, JsonNode> after, ChangeSet changes) {
    Set<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    for (String key : keys) {
      if (!Objects.equals(before.get(key), after.get(key))
          && !changes.differs(key, shown(key, before), shown(key, after))) {
        changes.note("change", key, List.of("+ secret changed"));
      }
    }
  }

  private @Nullable Object shown(String key, Map<String, JsonNode> values) {
    JsonNode value = values.get(key);
    return value == null
        ? null
        : value.isContainer() ? running.shown(key, value) : List.of(running.shown(key, value));
  }
}
