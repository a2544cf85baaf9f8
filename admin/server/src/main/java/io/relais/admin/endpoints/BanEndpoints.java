package io.relais.admin.endpoints;

import io.relais.api.Ban;
import io.relais.api.BanKind;
import io.relais.api.Role;
import io.relais.broker.access.OuterSpace;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.Bans;
import io.relais.broker.control.FieldCheck;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.time.Instant;

/// Lists, creates and removes bans.
public final class BanEndpoints {
  private static final int REASON_MAX = 1_024;
  private static final Instant UNTIL_MAX = Instant.parse("9999-12-31T23:59:59Z");

  private final Administration broker;
  private final Bans bans;
  private final AuditLog audit;

  public BanEndpoints(Administration broker, Bans bans, AuditLog audit) {
    this.broker = broker;
    this.bans = bans;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/bans", Role.OPERATOR, "List bans, oldest first")
        .givesPageOf(Ban.class)
        .handler(call -> Pages.of(bans.ids(), call, bans::get));
    operations
        .post("/api/v1/bans", Role.OPERATOR, "Ban clients and disconnect them")
        .takes(Ban.class)
        .gives(Ban.class)
        .creates()
        .handler(this::create);
    operations.delete("/api/v1/bans/{id}", Role.OPERATOR, "Remove a ban").does(this::drop);
  }

  private Ban create(Call call) {
    Ban given = call.body(Ban.class);
    var check = new FieldCheck();
    check.present("kind", given.kind(), BanKind.CLIENT);
    check.name("value", given.value());
    String reason = given.reason();
    check.require(
        reason == null || reason.length() <= REASON_MAX,
        "reason",
        "has more than " + REASON_MAX + " characters");
    check.require(
        reason == null || reason.codePoints().noneMatch(Character::isISOControl),
        "reason",
        "contains a control character");
    Instant until = given.until();
    check.require(
        until == null || until.isAfter(broker.store().calendar().now()), "until", "is in the past");
    check.require(until == null || !until.isAfter(UNTIL_MAX), "until", "is after the year 9999");
    check.require(given.id() == null, "id", "must be left out; the node sets it");
    check.require(given.createdAt() == null, "createdAt", "must be left out; the node sets it");
    check.require(given.by() == null, "by", "must be left out; the node sets it");
    check.throwIfAny();
    Ban created = bans.add(given, call.caller().name());
    audit.note(call, null, created);
    call.warn(OuterSpace.warning(created.value()));
    return created;
  }

  private void drop(Call call) {
    String id = call.path("id");
    Ban before = bans.remove(id);
    if (before == null) {
      throw ApiException.notFound("There is no ban '" + id + "'");
    }
    audit.note(call, before, null);
  }
}
