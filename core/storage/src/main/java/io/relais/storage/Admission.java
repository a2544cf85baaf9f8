package io.relais.storage;

import io.relais.protocol.Mount;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DurableSubscriptions.Match;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses messages for full queues on the node that receives them, where a command cannot decide:
///
/// - Each node counts the usage of tenants by itself, and has its own configuration of their
///   limits.
/// - Before [ClusterFormats#NINTH], commands do not know the room.
///
/// Owner: the applier.
public final class Admission {
  /// The argument of [#begin] if the commands check the room themselves.
  public static final long ROOM_IS_LOGGED = -1;

  private static final Outcome NOT_RECORDED =
      new Outcome.Refused(
          ReasonCode.QUOTA_EXCEEDED, DropReason.NOT_RECORDED, "A matching stream is full");

  private final Usage usage;
  private final QueueLimits limits;
  private final UnreadableMessages unreadable;
  private final Sessions sessions;
  private final DurableSubscriptions subscriptions;
  private final Streams backlogs;
  private final Streams replayStreams;
  private final Map<MountUsage, Long> admittedByTenant = new HashMap<>();
  private long admittedBytes;
  private long inheritedBytes = Long.MAX_VALUE; // since this node started, see InheritedBytes
  private long spareBytes = ROOM_IS_LOGGED;

  Admission(
      Usage usage,
      QueueLimits limits,
      UnreadableMessages unreadable,
      Sessions sessions,
      DurableSubscriptions subscriptions,
      Streams backlogs,
      Streams replayStreams) {
    this.replayStreams = replayStreams;
    this.backlogs = backlogs;
    this.usage = usage;
    this.limits = limits;
    this.unreadable = unreadable;
    this.sessions = sessions;
    this.subscriptions = subscriptions;
  }

  /// Called when all commands that were admitted so far have been applied.
  ///
  /// @param diskSpareBytes the free space on this node's disk, or [#ROOM_IS_LOGGED]
  public void begin(long diskSpareBytes) {
    inheritedBytes = Math.min(inheritedBytes, usage.heldBytes());
    spareBytes =
        diskSpareBytes == ROOM_IS_LOGGED
            ? ROOM_IS_LOGGED
            : InheritedBytes.raisedRoom(diskSpareBytes, inheritedBytes);
    admittedBytes = 0;
    if (!admittedByTenant.isEmpty()) {
      admittedByTenant.clear();
    }
  }

  /// @return null if the command may be applied
  public @Nullable Outcome refusal(Command command) {
    if (spareBytes == ROOM_IS_LOGGED && usage.mounts.byPrefix.isEmpty()) {
      return null;
    }
    return switch (command) {
      case Command.Append c ->
          c.isAcknowledged() ? null : refusal(c.message(), c.clientId(), c.served());
      case Command.Delay c -> refusal(c.message(), c.clientId(), List.of());
      case Command.Republish c -> refusal(c.messages());
      case Command.RecordMessage c ->
          spareBytes == ROOM_IS_LOGGED || streamRefusal(c.message()) == null ? null : NOT_RECORDED;
      case Command.QueueFor c -> {
        StoredSession session = sessions.get(c.clientId());
        yield session == null ? null : tenantRefusal(session.queue.tenant(), c.message());
      }
      case Command.SetAside c -> refusal(c);
      default -> null;
    };
  }

  /// Messages with QoS 1 or 2 only move from a backlog, so they may exceed a tenant's limit.
  private @Nullable Outcome refusal(Command.SetAside command) {
    MountUsage tenant = usage.mounts.byPrefix.get(command.mountPoint());
    long newBytes =
        command.messages().stream()
            .map(SetAsideMessage::message)
            .filter(message -> message.qos() == 0)
            .mapToLong(Message::bytes)
            .sum();
    return tenant == null || tenant.bytesMax() == 0 || newBytes == 0 || tenant.hasRoomFor(newBytes)
        ? null
        : new Outcome.Refused(
            ReasonCode.QUOTA_EXCEEDED,
            DropReason.TENANT_FULL,
            "its tenant has reached its limit of %d (stored-bytes)".formatted(tenant.bytesMax()));
  }

  /// Reports a command that the node has refused, so that value alarms still see a QoS 0 message.
  public void onRefused(Command command) {
    backlogs.onRefused(command);
  }

  private @Nullable Outcome refusal(List<Message> messages) {
    for (Message message : messages) {
      Outcome refusal = refusal(message, null, List.of());
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  private @Nullable Outcome refusal(
      Message message, @Nullable String publisher, List<Command.Served> served) {
    if (message.qos() == 0) {
      return null;
    }
    // The broker checks the limit for a tenant's own clients.
    MountUsage tenant =
        publisher != null && publisher.startsWith(Mount.RESERVED)
            ? null
            : Mount.find(usage.mounts.byPrefix, message.topic());
    boolean checksTenant = tenant != null && tenant.bytesMax() > 0 && !isDeletion(message, tenant);
    if (!checksTenant && spareBytes == ROOM_IS_LOGGED) {
      return null;
    }
    Targets targets =
        unreadable.withoutPassedGroups(
            Targets.of(message, served, subscriptions, sessions), message);
    Outcome refusal = null;
    if (targets.isQueued() && spareBytes != ROOM_IS_LOGGED) {
      long roomBytes = Math.min(spareBytes, limits.roomBytes()) - admittedBytes;
      refusal = limits.refusal(message, targets, Math.max(0, roomBytes));
      admittedBytes += refusal == null ? message.bytes() : 0;
    }
    if (refusal == null && spareBytes != ROOM_IS_LOGGED) {
      refusal = streamRefusal(message);
    }
    if (refusal == null && checksTenant && tenantsOf(message, targets).contains(tenant)) {
      refusal = tenantRefusal(tenant, message);
    }
    return refusal;
  }

  private @Nullable Outcome streamRefusal(Message message) {
    Outcome refusal = backlogs.refusal(message, spareBytes);
    return refusal != null ? refusal : replayStreams.refusal(message, spareBytes);
  }

  /// Deletions of retained messages free space, so they may fill a tenant to twice its limit.
  private static boolean isDeletion(Message message, MountUsage tenant) {
    return message.retain()
        && message.payload().length == 0
        && tenant.bytes() / 2 < tenant.bytesMax();
  }

  private List<@Nullable MountUsage> tenantsOf(Message message, Targets targets) {
    List<@Nullable MountUsage> tenants = new ArrayList<>();
    for (Match match : targets.matches()) {
      StoredSession session = Targets.queueing(match, message);
      if (session != null) {
        tenants.add(session.queue.tenant());
      }
    }
    targets.groups().forEach(group -> tenants.add(group.queue.tenant()));
    subscriptions.streams(message.topic()).forEach(stream -> tenants.add(stream.tenant));
    return tenants;
  }

  private @Nullable Outcome tenantRefusal(@Nullable MountUsage tenant, Message message) {
    if (tenant == null || tenant.bytesMax() == 0) {
      return null;
    }
    long bytes = admittedByTenant.getOrDefault(tenant, 0L) + message.bytes();
    if (tenant.hasRoomFor(bytes)) {
      admittedByTenant.put(tenant, bytes + QueueEntry.OVERHEAD_BYTES);
      return null;
    }
    tenant.onRefused();
    return new Outcome.Refused(
        ReasonCode.QUOTA_EXCEEDED,
        DropReason.TENANT_FULL,
        "A matching queue is full, because its tenant has reached its limit of %d (stored-bytes)"
            .formatted(tenant.bytesMax()));
  }
}
