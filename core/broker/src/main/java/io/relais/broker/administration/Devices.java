package io.relais.broker.administration;

import io.relais.broker.device.DeviceFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Lets operators query what this node knows about each client ID, such as its recent connections
/// and messages. Open connections come from the sessions, and past activity comes from each loop's
/// `DeviceMemory`.
///
/// Owner: any thread.
public final class Devices {
  private final AdminExecutor adminExecutor;

  Devices(AdminExecutor adminExecutor) {
    this.adminExecutor = adminExecutor;
  }

  /// Returns the past activity that all loops have recorded, in no particular order. A client ID
  /// can appear in several entries.
  public CompletableFuture<List<DeviceFacts>> remembered() {
    return adminExecutor.queryLoops(loop -> loop.devices().all());
  }

  /// Returns the records that have sampled messages. Unlike [#remembered], the result includes
  /// departed clients that had no client ID of their own.
  public CompletableFuture<List<DeviceFacts>> samples() {
    return adminExecutor.queryLoops(loop -> loop.devices().samples());
  }

  /// Returns the current connection and past activity of each of these client IDs. Unknown IDs are
  /// omitted.
  public CompletableFuture<List<DeviceFacts>> of(List<String> clientIds) {
    // Query the open sessions before the past activity. A client that disconnects between the two
    // queries is then found by the first, whereas the opposite order could miss it.
    return adminExecutor
        .querySessions(clientIds, session -> session.visit(DeviceFacts.Visit.OPEN, null))
        .thenCompose(
            open ->
                adminExecutor
                    .queryLoops(loop -> loop.devices().of(clientIds))
                    .thenApply(past -> mergeFacts(open, past)));
  }

  private static List<DeviceFacts> mergeFacts(
      Map<String, DeviceFacts.Visit> open, List<DeviceFacts> past) {
    Map<String, DeviceFacts> all = new HashMap<>();
    open.forEach((id, visit) -> all.put(id, DeviceFacts.of(id, visit)));
    past.forEach(part -> all.merge(part.clientId(), part, DeviceFacts::with));
    return List.copyOf(all.values());
  }

  /// Clears the past activity of a client ID. The client's connection and session are not affected.
  public CompletableFuture<?> forget(String clientId) {
    return adminExecutor.queryLoops(
        loop -> {
          loop.devices().forget(clientId);
          return List.of();
        });
  }
}
