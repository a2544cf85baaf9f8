package io.relais.broker;

import io.relais.broker.administration.AdminExecutor;
import io.relais.broker.device.DeviceFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// What this node knows about client IDs, for operators. Open connections come from their sessions,
/// and the past from the memories of the loops.
///
/// Owner: any thread.
public final class Devices {
  private final AdminExecutor adminExecutor;

  Devices(AdminExecutor adminExecutor) {
    this.adminExecutor = adminExecutor;
  }

  /// Everything that the loops remember, in no order. A client ID can have several parts.
  public CompletableFuture<List<DeviceFacts>> remembered() {
    return adminExecutor.queryLoops(loop -> loop.devices().all());
  }

  /// The facts about these client IDs. Unknown ones are left out.
  public CompletableFuture<List<DeviceFacts>> of(List<String> clientIds) {
    // In this order, a client that is just leaving is in at least one of the answers.
    return adminExecutor
        .querySessions(clientIds, session -> session.visit(DeviceFacts.Visit.OPEN, null))
        .thenCompose(
            open ->
                adminExecutor
                    .queryLoops(loop -> loop.devices().of(clientIds))
                    .thenApply(past -> joined(open, past)));
  }

  private static List<DeviceFacts> joined(
      Map<String, DeviceFacts.Visit> open, List<DeviceFacts> past) {
    Map<String, DeviceFacts> all = new HashMap<>();
    open.forEach((id, visit) -> all.put(id, DeviceFacts.of(id, visit)));
    past.forEach(part -> all.merge(part.clientId(), part, DeviceFacts::with));
    return List.copyOf(all.values());
  }

  /// Forgets the past of a client ID. Its connection and its session stay.
  public CompletableFuture<?> forget(String clientId) {
    return adminExecutor.queryLoops(
        loop -> {
          loop.devices().forget(clientId);
          return List.of();
        });
  }
}
