package io.relais.cluster.state;

import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.Streams;
import java.util.List;

/// How the store treats a command before it applies it. [#of] has no default case, so a new command
/// does not compile until this is decided.
///
/// @param bytes the size of the command's messages, which counts against the limits for waiting
///   requests, the size of a batch and the free disk space
/// @param canWaitForInterval whether nothing depends on the command being on disk, so that a single
///   node can send its outcome before the next sync (see [SyncSchedule])
public record CommandCost(long bytes, OnFullDisk onFullDisk, boolean canWaitForInterval) {
  /// What happens to a command while free disk space is below the reserve.
  public enum OnFullDisk {
    /// The command frees space, is small, or returns messages that were already acknowledged.
    ACCEPTED,
    /// The command may use half of the reserve. A will may, because its client must still be able
    /// to connect and drain its queue. A Sparkplug birth message may, because the device's later
    /// data cannot be interpreted without it. So may a message that is already acknowledged.
    USES_HALF_OF_RESERVE,
    REFUSED
  }

  private static final CommandCost SMALL = new CommandCost(0, OnFullDisk.ACCEPTED, false);
  private static final CommandCost BOOKKEEPING = new CommandCost(0, OnFullDisk.ACCEPTED, true);

  public static CommandCost of(Command command) {
    // The cases are tested in order, so the frequent commands come first.
    return switch (command) {
      case Command.Append c ->
          new CommandCost(
              c.message().heapBytes(),
              c.isAcknowledged() ? OnFullDisk.USES_HALF_OF_RESERVE : OnFullDisk.REFUSED,
              c.message().qos() == 0);
      case Command.RecordMessage c ->
          new CommandCost(c.message().heapBytes(), OnFullDisk.REFUSED, true);
      case Command.Acknowledge unused -> SMALL;
      case Command.RemoveShared unused -> SMALL;
      case Command.AssignShared unused -> SMALL;
      case Command.PubrecReceived unused -> SMALL;
      case Command.PubrelReceived unused -> SMALL;
      case Command.Followed unused -> BOOKKEEPING;
      case Command.TrimStreams unused -> BOOKKEEPING;
      case Command.TrimReplayStreams unused -> BOOKKEEPING;
      case Command.AdvanceReplay c ->
          ofMessages(
              c.messages().stream().mapToLong(replayed -> replayed.message().heapBytes()).sum());
      case Command.Republish c -> ofMessages(bytesOf(c.messages()));
      case Command.AddToStream c ->
          c.message().topic().equals(Streams.DELETION_TOPIC)
              ? new CommandCost(c.message().heapBytes(), OnFullDisk.ACCEPTED, false)
              : ofMessages(c.message().heapBytes());
      case Command.QueueFor c -> ofMessages(c.message().heapBytes());
      case Command.Delay c -> ofMessages(c.message().heapBytes());
      case Command.PutBack c -> new CommandCost(bytesOf(c.messages()), OnFullDisk.ACCEPTED, false);
      case Command.SetAside c ->
          usingReserve(c.messages().stream().mapToLong(SetAsideMessage::bytes).sum());
      case Command.SettleSetAside c ->
          new CommandCost(
              c.refused().stream()
                  .mapToLong(refusal -> refusal.reason().length() + refusal.retryState().length)
                  .sum(),
              OnFullDisk.ACCEPTED,
              false);
      case Command.RequeueSetAside unused -> usingReserve(0);
      case Command.RetrySetAside unused -> SMALL;
      case Command.DiscardSetAside unused -> SMALL;
      case Command.KeepBirth c ->
          usingReserve((long) c.certificate().bytes() + c.metrics().length());
      case Command.Claim c ->
          c.will() == null ? SMALL : usingReserve(c.will().message().heapBytes());
      case Command.ClaimAs c -> of(c.claim());
      case Command.BeginBatch unused -> SMALL;
      case Command.NodeUp unused -> SMALL;
      case Command.NodeGone unused -> SMALL;
      case Command.Disown unused -> SMALL;
      case Command.SetLimits unused -> SMALL;
      case Command.SetDiskCapacity unused -> BOOKKEEPING;
      case Command.LeaveSession unused -> SMALL;
      case Command.EndSession unused -> SMALL;
      case Command.ReleaseSession unused -> SMALL;
      case Command.ReleaseSessionsOf unused -> SMALL;
      case Command.Subscribe unused -> SMALL;
      case Command.Unsubscribe unused -> SMALL;
      case Command.Withdraw unused -> SMALL;
      case Command.SetRights unused -> SMALL;
      case Command.SweepQueue unused -> BOOKKEEPING;
      case Command.TakeExclusive unused -> SMALL;
      case Command.DropExclusive unused -> SMALL;
      case Command.QueueRetained unused -> SMALL;
      case Command.EndShared unused -> SMALL;
      case Command.OpenQueue unused -> SMALL;
      case Command.DropQueue unused -> SMALL;
      case Command.DropDelayed unused -> SMALL;
      case Command.Renumber unused -> SMALL;
      case Command.ReturnShared unused -> SMALL;
      case Command.PutUser unused -> SMALL;
      case Command.ChangeUser unused -> SMALL;
      case Command.DropUser unused -> SMALL;
      case Command.PutDocument unused -> SMALL;
      case Command.ReplaceDocument unused -> SMALL;
      case Command.Together unused -> SMALL;
      case Command.DropDocument unused -> SMALL;
      case Command.WantStreams unused -> SMALL;
      case Command.WantFeatureStreams unused -> SMALL;
      case Command.DiscardBacklog unused -> SMALL;
      case Command.PauseQueue unused -> SMALL;
      case Command.WantReplayStreams unused -> SMALL;
      case Command.Fire unused -> SMALL;
      case Command.Evict unused -> SMALL;
      case Command.Sweep unused -> SMALL;
    };
  }

  private static CommandCost ofMessages(long bytes) {
    return bytes == 0 ? SMALL : new CommandCost(bytes, OnFullDisk.REFUSED, false);
  }

  private static CommandCost usingReserve(long bytes) {
    return new CommandCost(bytes, OnFullDisk.USES_HALF_OF_RESERVE, false);
  }

  private static long bytesOf(List<Message> messages) {
    return messages.stream().mapToLong(Message::heapBytes).sum();
  }
}
