package io.relais.admin.declared;

import io.relais.admin.account.Scopes;
import io.relais.admin.account.Tokens;
import io.relais.api.Difference;
import io.relais.api.Json;
import io.relais.api.Role;
import io.relais.broker.access.Passwords;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentStore;
import io.relais.node.Node;
import io.relais.node.declared.Declarable;
import io.relais.node.declared.Declarations;
import io.relais.node.tenant.TenantMembers;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The endpoints used by `relais ctl apply` and `export`.
public final class DeclarationEndpoints {
  private static final String PATH = "/api/v1/declaration";
  private static final int BYTES_MAX = 4 << 20;
  private static final int AUDITED_CHANGES_MAX = 100;

  private final Declarations declarations;
  private final AuditLog audit;
  private final Semaphore applyPermit = new Semaphore(1);

  public DeclarationEndpoints(Node node, Tokens tokens, Scopes scopes, Passwords passwords) {
    Administration broker = node.broker().administration();
    List<Declarable> sections = new ArrayList<>(node.features().declarable());
    sections.add(new DeclaredUsers(broker.store().users(), node.users(), passwords));
    sections.add(new DeclaredRules(node.controls().rules()));
    sections.add(new DeclaredKeys(tokens, scopes, node.clock()));
    sections.add(node.api().configuration().declarable());
    declarations = new Declarations(DocumentStore.of(broker), sections);
    audit = node.api().audit();
  }

  public void addTo(Operations operations) {
    operations
        .get(
            PATH,
            Role.ADMINISTRATOR,
            "Export everything that can be declared, including password and API key hashes")
        .requiresUnscopedKey()
        .gives(JsonNode.class)
        .handler(
            call -> {
              audit.note(call, null, null);
              return declarations.export();
            });
    operations
        .put(
            PATH,
            Role.ADMINISTRATOR,
            "Apply a JSON declaration to the node or cluster, either completely or not at all")
        .query("dryRun", boolean.class, "Only report errors or the changes that would be made")
        .query(TenantMembers.ALLOW_ORPHANS, boolean.class, TenantMembers.ALLOW_ORPHANS_MEANING)
        .query(
            "fingerprint",
            String.class,
            "The fingerprint from a dry run. If the planned changes no longer match it, nothing is applied")
        .requiresUnscopedKey()
        .takesFile()
        .gives(Difference.class)
        .handler(this::applyExclusively);
  }

  private Difference applyExclusively(Call call) throws IOException {
    if (!applyPermit.tryAcquire()) {
      throw ApiException.unavailable("Another declaration is being checked; try again");
    }
    try {
      return apply(call);
    } finally {
      applyPermit.release();
    }
  }

  private Difference apply(Call call) throws IOException {
    Declarations.Plan plan =
        declarations.plan(
            body(call), call.caller(), call.address(), call.flag(TenantMembers.ALLOW_ORPHANS));
    Difference difference = plan.difference();
    String expected = call.query("fingerprint");
    if (expected != null && !expected.equals(difference.fingerprint())) {
      throw ApiException.conflict(
          "Nothing was changed, because the planned changes no longer match the preview; try again");
    }
    if (!call.flag("dryRun")) {
      plan.apply().run();
      if (!difference.changes().isEmpty()) {
        audit.note(
            call,
            null,
            Map.of(
                "count",
                difference.changes().size(),
                "changes",
                difference.changes().stream()
                    .limit(AUDITED_CHANGES_MAX)
                    .map(
                        change ->
                            String.join(" ", change.action(), change.section(), change.name()))
                    .toList()));
      }
    }
    return difference;
  }

  private static ObjectNode body(Call call) throws IOException {
    byte[] bytes = call.exchange().getRequestBody().readNBytes(BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw ApiException.invalid(
          "body",
          "is larger than 4 MiB, which is about 25,000 users; use a database for more users");
    }
    String errorMessage = "The body must be a JSON object with sections like users";
    try {
      if (Json.MAPPER.readTree(bytes) instanceof ObjectNode sections) {
        return sections;
      }
      throw ApiException.badRequest(errorMessage);
    } catch (JacksonException e) {
      // do not pass on the exception's message, which could quote a secret
      throw ApiException.badRequest(errorMessage);
    }
  }
}
