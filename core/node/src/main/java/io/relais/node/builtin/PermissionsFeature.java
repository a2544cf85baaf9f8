package io.relais.node.builtin;

import io.relais.api.Role;
import io.relais.broker.access.NamedPolicy;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Workers;
import io.relais.connectors.permissions.CachedPermissions;
import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.SourcesPolicy;
import io.relais.node.config.AuthorizationConfiguration;
import io.relais.node.config.PermissionSection;
import io.relais.node.config.RuleEffect;
import io.relais.node.context.ApiParts;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Meters;
import io.relais.node.feature.Trouble;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeRpc;
import io.relais.rest.Operations;
import io.relais.runtime.Closeables;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs the permission sources in `authorization.sources`. This feature is part of the core rather
/// than a plugin, so that a missing jar cannot disable them.
public final class PermissionsFeature implements Feature {
  private static final AlarmKind FAILING = AlarmKind.critical("permissions-failing");

  private final FeatureContext context;
  private final List<CachedPermissions> sources = new ArrayList<>();
  private final List<AutoCloseable> opened = new ArrayList<>();

  public PermissionsFeature(FeatureContext context) throws IOException {
    this.context = context;
    AuthorizationConfiguration keys = context.configuration().authorization();
    for (PermissionSection section : keys.sources()) {
      open(section);
    }
    if (!sources.isEmpty()) {
      context
          .broker()
          .access()
          .addPolicy(
              new NamedPolicy(
                  "authorization.sources",
                  new SourcesPolicy(
                      List.copyOf(sources),
                      keys.noMatch() == RuleEffect.ALLOW
                          ? Policy.Verdict.ALLOW
                          : Policy.Verdict.DENY)));
    }
    context.alarms(List.of(FAILING), this::troubles);
    context.metrics(this::measure);
    context.routes(this::addTo);
  }

  private void open(PermissionSection keys) throws IOException {
    String name = "authorization.sources.%d (%s)".formatted(sources.size(), keys.type());
    PermissionSource source;
    try {
      source = keys.settings().open();
    } catch (IOException e) {
      close();
      throw new IOException(name + " cannot be used: " + e.getMessage(), e);
    }
    var threads = new Workers("relais-permissions-", keys.poolSize());
    opened.addAll(List.of(threads, source));
    sources.add(
        new CachedPermissions(
            name,
            source,
            new CachedPermissions.Limits(
                keys.cacheTime(), keys.cacheBytes(), keys.settings().timeout()),
            threads::execute,
            context.clock()));
  }

  private void addTo(Operations operations) {
    ApiParts api = context.api();
    var clearAll =
        api.questions()
            .define("clear permissions", Boolean.class, Boolean.class, unused -> clear(null));
    var clearUser =
        api.questions()
            .define("clear permissions of user", String.class, Boolean.class, this::clear);
    operations
        .delete(
            "/api/v1/authorization/cache",
            Role.OPERATOR,
            "Clear the cache of authorization.sources, and recheck subscriptions and wills")
        .query("username", String.class, "Only for this user")
        .does(
            call -> {
              String username = call.query("username");
              if (username != null && username.isEmpty()) {
                throw ApiException.invalid(
                    "username", "is empty; name a user, or leave it out to clear the whole cache");
              }
              clear(username);
              api.audit().note(call, null, username == null ? null : Map.of("username", username));
              requireAllNodes(
                  username == null
                      ? clearAll.askOthers(true, NodeRpc.LONG_TIMEOUT)
                      : clearUser.askOthers(username, NodeRpc.LONG_TIMEOUT));
            });
  }

  /// @param username the user whose cached permissions to clear, or null for all users
  private boolean clear(@Nullable String username) {
    sources.forEach(username == null ? CachedPermissions::clear : source -> source.clear(username));
    context.broker().access().recheck(username);
    return true;
  }

  private static void requireAllNodes(NodeAnswers<?> answers) {
    List<String> missing = answers.missing();
    if (missing != null) {
      throw ApiException.unavailable(
          "These nodes may still use their cached permissions: %s. Repeat the request when they are reachable"
              .formatted(String.join(", ", missing)));
    }
  }

  private List<Trouble> troubles() {
    List<Trouble> all = new ArrayList<>();
    for (CachedPermissions source : sources) {
      String reason = source.problem();
      if (reason != null) {
        all.add(
            new Trouble(
                FAILING, source.name(), source.name() + " returned no decision: " + reason));
      }
    }
    return all;
  }

  private void measure(Meters meters) {
    for (int i = 0; i < sources.size(); i++) {
      meters.counter(
          "permissions.requests",
          "Requests to a permission source (cache misses)",
          sources.get(i).requests(),
          "source",
          Integer.toString(i));
      meters.counter(
          "permissions.failures",
          "Requests to a permission source that returned no decision",
          sources.get(i).failures(),
          "source",
          Integer.toString(i));
    }
  }

  @Override
  public void close() {
    Closeables.closeAll(opened);
  }
}
