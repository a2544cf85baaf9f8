package io.relais.node.builtin;

import io.relais.api.FormerMember;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.tenant.TenantMembers;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.NavigableMap;

/// The endpoints for former members: users, groups and listeners that have lost their tenant, and
/// whose clients are therefore refused. An operator can list them, or release them so that they may
/// connect without a tenant.
record FormerMemberEndpoints(TenantMembers members, RunningConfiguration running, AuditLog audit) {
  void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/tenants/former-members",
            Role.OPERATOR,
            "List the users, groups and listeners that are refused because they have lost their tenant")
        .givesPageOf(FormerMember.class)
        .handler(this::list);
    operations
        .post(
            "/api/v1/tenants/{name}/release",
            Role.ADMINISTRATOR,
            "Let a tenant's former members connect without a tenant, which lets them see all tenants")
        .query("member", String.class, "Only the user, group or listener with this name")
        .requiresUnscopedKey()
        .givesArrayOf(FormerMember.class)
        .handler(this::release);
  }

  private Items<FormerMember> list(Call call) {
    NavigableMap<String, FormerMember> former = members.former(running.configuration());
    return Pages.of(former.navigableKeySet(), call, former::get);
  }

  private List<FormerMember> release(Call call) {
    running.follow();
    if (running.rejectionReason()
        // with an outdated configuration, this node could treat users, groups or listeners as
        // having lost their tenant although they still have one
        != null) {
      throw ApiException.conflict(
          "This node cannot apply the newest configuration; fix that, or use another node");
    }
    String tenant = call.path("name");
    String name = call.query("member");
    List<FormerMember> released =
        members.release(
            running.configuration(),
            member ->
                member.tenant().equals(tenant) && (name == null || name.equals(member.name())));
    if (released.isEmpty()) {
      throw ApiException.notFound(
          "The tenant '%s' has no former member%s; see 'relais ctl tenants former'"
              .formatted(tenant, name == null ? "s" : " '" + name + "'"));
    }
    audit.note(call, released, null);
    return released;
  }
}
