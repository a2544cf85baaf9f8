package io.relais.admin.endpoints;

import io.relais.api.RewriteRule;
import io.relais.api.Role;
import io.relais.broker.control.RewriteRules;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import java.util.Arrays;
import java.util.List;

/// The endpoints for topic rewrite rules.
public final class RewriteEndpoints {
  private final RewriteRules rewriting;
  private final AuditLog audit;

  public RewriteEndpoints(RewriteRules rewriting, AuditLog audit) {
    this.rewriting = rewriting;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/rewrite", Role.OPERATOR, "List topic rewrite rules")
        .givesArrayOf(RewriteRule.class)
        .versioned(this::state)
        .handler(call -> rewriting.inForce());
    operations
        .put("/api/v1/rewrite", Role.ADMINISTRATOR, "Replace all topic rewrite rules")
        .takes(RewriteRule[].class)
        .versioned(this::state)
        .does(this::set);
  }

  private List<RewriteRule> state(Call unused) {
    rewriting.refresh();
    return rewriting.inForce();
  }

  private void set(Call call) {
    List<RewriteRule> newRules = Arrays.asList(call.body(RewriteRule[].class));
    audit.note(call, rewriting.set(newRules), newRules);
  }
}
