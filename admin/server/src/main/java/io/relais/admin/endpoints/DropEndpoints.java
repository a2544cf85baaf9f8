package io.relais.admin.endpoints;

import io.relais.admin.monitor.Sums;
import io.relais.api.Drop;
import io.relais.api.DropReason;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.count.Counter;
import io.relais.protocol.Topics;
import io.relais.rest.Call;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.runtime.problem.ApiException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The endpoints for dropped messages.
public final class DropEndpoints {
  private static final List<Counter> REASONS =
      Arrays.stream(Counter.values()).filter(Counter::isDrop).toList();

  private static final ListOrder<Drop> NEWEST_FIRST = ListOrder.descending(Drop::id);

  private final Administration broker;

  public DropEndpoints(Administration broker) {
    this.broker = broker;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/drops",
            Role.VIEWER,
            "List a sample of dropped messages for each reason, newest first")
        .query(
            "reason", String.class, "Only messages dropped for this reason, for example queue-full")
        .query("clientId", String.class, "Only messages to or from this client")
        .query("topic", String.class, "Only messages on topics that match this filter")
        .givesPageOf(Drop.class)
        .of(NodeScope.paged(Drop.class, NEWEST_FIRST))
        .handler(this::drops);
    operations
        .get("/api/v1/drops/reasons", Role.VIEWER, "Count dropped messages by reason")
        .givesPageOf(DropReason.class)
        .of(NodeScope.summed(DropReason.class, DropReason::reason, Sums::of))
        .handler(call -> new Items<>(reasons(), null));
  }

  private Items<Drop> drops(Call call) {
    Predicate<io.relais.broker.count.Drop> dropFilter =
        reason(call.query("reason")).and(client(call.query("clientId"))).and(topic(call));
    String cursor = call.cursor();
    if (cursor != null && !cursor.matches("\\d+-\\d+-.+")) {
      throw ApiException.invalid("cursor", "is not a cursor from this endpoint");
    }
    return NEWEST_FIRST.page(
        broker.history().drops().stream().filter(dropFilter).map(this::toApi), call);
  }

  private static Predicate<io.relais.broker.count.Drop> reason(@Nullable String text) {
    if (text == null) {
      return drop -> true;
    }
    for (Counter reason : REASONS) {
      if (reason.reason().equals(text)) {
        return drop -> drop.reason() == reason;
      }
    }
    throw ApiException.invalid(
        "reason",
        "is '%s', but must be one of %s"
            .formatted(text, String.join(", ", REASONS.stream().map(Counter::reason).toList())));
  }

  private static Predicate<io.relais.broker.count.Drop> client(@Nullable String id) {
    return id == null ? drop -> true : drop -> drop.isOf(id);
  }

  private static Predicate<io.relais.broker.count.Drop> topic(Call call) {
    String filter = call.query("topic");
    if (filter == null) {
      return drop -> true;
    }
    new FieldCheck().none("topic", Topics.problemWithFilter(filter)).throwIfAny();
    return drop -> Topics.matches(filter, drop.topic());
  }

  private Drop toApi(io.relais.broker.count.Drop drop) {
    String node = broker.store().node();
    return new Drop(
        "%013d-%012d-%s".formatted(drop.timeMillis(), drop.number(), node),
        broker.store().calendar().toInstant(drop.timeMillis()),
        drop.reason().reason(),
        drop.topic(),
        drop.clientId(),
        drop.publisher(),
        drop.qos(),
        drop.payloadBytes(),
        node);
  }

  private List<DropReason> reasons() {
    List<io.relais.broker.count.Drop> recorded = broker.history().drops();
    return REASONS.stream()
        .map(
            reason ->
                new DropReason(
                    reason.reason(),
                    broker.measurements().count(reason),
                    (int) recorded.stream().filter(drop -> drop.reason() == reason).count()))
        .toList();
  }
}
