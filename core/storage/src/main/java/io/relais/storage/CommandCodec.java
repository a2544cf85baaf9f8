package io.relais.storage;

import io.relais.protocol.MalformedPacket;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.SubscriptionFilter.Kind;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import io.relais.storage.table.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts commands to bytes and back, so that several nodes can apply them. Even the node that
/// has sent a command applies the decoded copy.
///
/// [Command.Fire] and [Command.Sweep] are never sent, because each node creates them itself, based
/// on the store's clock.
public final class CommandCodec {
  // The first byte of each command. Do not reuse the numbers of removed commands.
  private static final int NODE_UP = 1;
  private static final int NODE_GONE = 2;
  private static final int DISOWN = 3;
  private static final int SET_LIMITS = 4;
  private static final int CLAIM = 5;
  private static final int LEAVE_SESSION = 6;
  private static final int END_SESSION = 7;
  private static final int SUBSCRIBE = 8;
  private static final int UNSUBSCRIBE = 9;
  private static final int WITHDRAW = 10;
  private static final int TAKE_EXCLUSIVE = 11;
  private static final int DROP_EXCLUSIVE = 12;
  private static final int QUEUE_RETAINED = 13;
  private static final int APPEND = 14;
  private static final int ASSIGN_SHARED = 15;
  private static final int REMOVE_SHARED = 16;
  private static final int PUT_BACK = 17;
  private static final int END_SHARED = 18;
  private static final int DELAY = 19;
  private static final int DROP_DELAYED = 20;
  private static final int PUBREL_RECEIVED = 21;
  private static final int PUBREC_RECEIVED = 22;
  private static final int ACKNOWLEDGE = 23;
  private static final int PUT_USER = 24;
  private static final int CHANGE_USER = 25;
  private static final int DROP_USER = 26;
  private static final int PUT_DOCUMENT = 27;
  private static final int DROP_DOCUMENT = 28;
  private static final int BEGIN_BATCH = 29;
  private static final int WANT_STREAMS = 30;
  private static final int RECORD_MESSAGE = 31;
  private static final int FOLLOWED = 32;
  private static final int TRIM_STREAMS = 33;
  private static final int OPEN_QUEUE = 34;
  private static final int DROP_QUEUE = 35;
  private static final int WANT_REPLAY_STREAMS = 36;
  private static final int TRIM_REPLAY_STREAMS = 37;
  private static final int ADVANCE_REPLAY = 38;
  private static final int REPUBLISH = 39;
  private static final int ADD_TO_STREAM = 40;
  private static final int KEEP_BIRTH = 41;
  private static final int RENUMBER = 42;
  private static final int CLAIM_SEPARATE_COPIES = 43;
  private static final int REPLACE_DOCUMENT = 44;
  private static final int QUEUE_FOR = 45;
  private static final int TOGETHER = 46;
  private static final int EVICT = 47;
  private static final int CLAIM_AS = 48;
  private static final int RELEASE_SESSION = 49;
  private static final int RELEASE_SESSIONS_OF = 50;
  private static final int SET_DISK_CAPACITY = 51;
  private static final int SET_RIGHTS = 53;
  private static final int SWEEP_QUEUE = 54;
  private static final int DISCARD_BACKLOG = 55;
  private static final int WANT_FEATURE_STREAMS = 56;
  private static final int PAUSE_QUEUE = 57;
  private static final int RETURN_SHARED = 58;
  private static final int DROP_GROUP = 60;
  private static final int SET_ASIDE = 61;
  private static final int RETRY_SET_ASIDE = 62;
  private static final int SETTLE_SET_ASIDE = 63;
  private static final int REQUEUE_SET_ASIDE = 64;
  private static final int DISCARD_SET_ASIDE = 65;

  // The flags of an encoded APPEND command. Most messages have a publisher and none of the other
  // optional fields.
  // The command's client ID equals the message's publisher, so it is not encoded again.
  private static final int BY_PUBLISHER = 1;
  private static final int BY_OTHER = 2;
  private static final int HAS_ID = 4;
  private static final int HAS_SERVED = 8;
  private static final int HAS_ARRIVAL = 16;
  private static final int IS_ACKNOWLEDGED = 32;

  private CommandCodec() {}

  public static void write(ByteWriter to, Command command) {
    switch (command) {
      case Command.BeginBatch c ->
          to.u1(BEGIN_BATCH).sized(c.node()).variable(c.incarnation()).variable(c.sequence());
      case Command.NodeUp c -> to.u1(NODE_UP).sized(c.node()).variable(c.incarnation());
      case Command.NodeGone c -> to.u1(NODE_GONE).sized(c.node());
      case Command.Disown c -> {
        to.u1(DISOWN).sized(c.node()).variable(c.incarnation());
        list(to, c.clientIds(), ByteWriter::sized);
      }
      case Command.SetLimits c -> c.limits().write(to.u1(SET_LIMITS));
      case Command.SetDiskCapacity c -> to.u1(SET_DISK_CAPACITY).variable(c.bytes());
      case Command.Claim c -> claim(to.u1(c.separateCopies() ? CLAIM_SEPARATE_COPIES : CLAIM), c);
      case Command.ClaimAs c -> claimAs(to.u1(CLAIM_AS), c);
      case Command.ReleaseSession c -> to.u1(RELEASE_SESSION).sized(c.clientId());
      case Command.ReleaseSessionsOf c ->
          list(to.u1(RELEASE_SESSIONS_OF), c.usernames(), ByteWriter::sized);
      case Command.LeaveSession c ->
          to.u1(LEAVE_SESSION)
              .sized(c.clientId())
              .variable(c.epoch())
              .u1(c.parting().ordinal())
              // Add 1, because the value can be -1 and the encoding is unsigned.
              .variable(c.expirySeconds() + 1)
              .variable(c.sentBelow());
      case Command.EndSession c -> to.u1(END_SESSION).sized(c.clientId());
      case Command.Subscribe c -> {
        to.u1(SUBSCRIBE).sized(c.clientId()).variable(c.epoch());
        list(to, c.subscriptions(), CommandCodec::subscription);
      }
      case Command.Unsubscribe c -> {
        to.u1(UNSUBSCRIBE).sized(c.clientId()).variable(c.epoch());
        list(to, c.filters(), CommandCodec::filter);
      }
      case Command.SetRights c -> {
        c.rights().write(to.u1(SET_RIGHTS).sized(c.clientId()).variable(c.epoch()));
        to.u1(c.expected() == null ? 0 : 1);
        if (c.expected() != null) {
          c.expected().write(to);
        }
      }
      case Command.SweepQueue c -> {
        optional(to.u1(SWEEP_QUEUE), c.clientId());
        to.variable(c.queue()).u8(c.from()).u8(c.below());
      }
      case Command.Withdraw c ->
          list(to.u1(WITHDRAW).sized(c.clientId()), c.filters(), CommandCodec::filter);
      case Command.TakeExclusive c ->
          to.u1(TAKE_EXCLUSIVE)
              .sized(c.clientId())
              .sized(c.node())
              .variable(c.incarnation())
              .sized(c.filter());
      case Command.DropExclusive c ->
          list(
              to.u1(DROP_EXCLUSIVE).sized(c.clientId()).sized(c.node()),
              c.filters(),
              ByteWriter::sized);
      case Command.QueueRetained c -> {
        to.u1(QUEUE_RETAINED).sized(c.clientId()).variable(c.epoch());
        subscription(to, c.subscription());
        optional(to, c.after());
      }
      case Command.Append c -> append(to.u1(APPEND), c);
      case Command.AssignShared c -> {
        filter(to.u1(ASSIGN_SHARED), c.filter());
        to.variable(c.queue());
        list(
            to,
            c.entries(),
            (out, assignment) ->
                out.u8(assignment.sequence())
                    .sized(assignment.clientId())
                    .variable(assignment.epoch()));
      }
      case Command.RemoveShared c -> {
        filter(to.u1(REMOVE_SHARED), c.filter());
        numbers(to.variable(c.queue()), c.sequences());
      }
      case Command.PutBack c -> {
        filter(to.u1(PUT_BACK), c.filter());
        list(to, c.messages(), Records::writeMessage);
      }
      case Command.EndShared c -> {
        filter(to.u1(END_SHARED), c.filter());
        to.variable(c.queue()).u8(c.below());
      }
      case Command.Delay c -> {
        to.u1(DELAY).variable(c.dueAtMillis()).variable(c.epoch()).variable(c.receivedId());
        optional(to, c.clientId());
        Records.writeMessage(to, c.message());
      }
      case Command.DropDelayed c -> to.u1(DROP_DELAYED).variable(c.id());
      case Command.PubrelReceived c ->
          to.u1(PUBREL_RECEIVED).sized(c.clientId()).variable(c.epoch()).variable(c.receivedId());
      case Command.PubrecReceived c ->
          to.u1(PUBREC_RECEIVED).sized(c.clientId()).variable(c.epoch()).variable(c.sequence());
      case Command.Renumber c ->
          to.u1(RENUMBER)
              .sized(c.clientId())
              .variable(c.epoch())
              .variable(c.sequence())
              .u2(c.packetId());
      case Command.Acknowledge c ->
          numbers(to.u1(ACKNOWLEDGE).sized(c.clientId()).variable(c.epoch()), c.sequences());
      case Command.ReturnShared c ->
          numbers(to.u1(RETURN_SHARED).sized(c.clientId()).variable(c.epoch()), c.sequences());
      case Command.PutUser c -> {
        to.u1(PUT_USER).sized(c.username()).sized(c.passwordHash()).u1(c.isNew() ? 1 : 0);
        list(to, c.groups(), ByteWriter::sized);
      }
      case Command.ChangeUser c -> {
        to.u1(CHANGE_USER).sized(c.username());
        optional(to, c.ofHash());
        optional(to, c.passwordHash());
        to.u1(c.groups() == null ? 0 : 1);
        if (c.groups() != null) {
          list(to, c.groups(), ByteWriter::sized);
        }
      }
      case Command.DropUser c -> to.u1(DROP_USER).sized(c.username());
      case Command.PutDocument c ->
          to.u1(PUT_DOCUMENT)
              .sized(c.collection())
              .sized(c.id())
              .u1(c.isNew() ? 1 : 0)
              .sized(c.content());
      case Command.ReplaceDocument c ->
          to.u1(REPLACE_DOCUMENT)
              .sized(c.collection())
              .sized(c.id())
              .sized(c.expected())
              .sized(c.content());
      case Command.DropDocument c -> to.u1(DROP_DOCUMENT).sized(c.collection()).sized(c.id());
      case Command.WantStreams c ->
          list(to.u1(WANT_STREAMS).sized(c.node()), c.streams(), CommandCodec::wantedStream);
      case Command.WantFeatureStreams c ->
          list(
              to.u1(WANT_FEATURE_STREAMS).sized(c.prefix()).sized(c.node()),
              c.streams(),
              CommandCodec::wantedStream);
      case Command.DiscardBacklog c -> to.u1(DISCARD_BACKLOG).u8(c.stream()).sized(c.follower());
      case Command.PauseQueue c -> filter(to.u1(PAUSE_QUEUE), c.filter());
      case Command.RecordMessage c -> {
        Records.writeMessage(to.u1(RECORD_MESSAGE), c.message());
        to.variable(c.arrivalMillis());
      }
      case Command.Followed c -> followed(to.u1(FOLLOWED), c);
      case Command.SetAside c -> setAside(to.u1(SET_ASIDE), c);
      case Command.RetrySetAside c ->
          to.u1(RETRY_SET_ASIDE).sized(c.destination()).u8(c.from()).u8(c.below());
      case Command.SettleSetAside c -> settleSetAside(to.u1(SETTLE_SET_ASIDE), c);
      case Command.RequeueSetAside c ->
          to.u1(REQUEUE_SET_ASIDE)
              .sized(c.destination())
              .sized(c.clientId())
              .u8(c.from())
              .u8(c.below());
      case Command.DiscardSetAside c ->
          to.u1(DISCARD_SET_ASIDE).sized(c.destination()).u8(c.from()).u8(c.below());
      case Command.Republish c -> {
        followed(to.u1(REPUBLISH).variable(c.from()), c.followed());
        list(to, c.messages(), Records::writeMessage);
      }
      case Command.AddToStream c ->
          Records.writeMessage(to.u1(ADD_TO_STREAM).u8(c.stream()), c.message());
      case Command.KeepBirth c ->
          Records.writeMessage(
              to.u1(KEEP_BIRTH).sized(c.topic()).sized(c.metrics()), c.certificate());
      case Command.TrimStreams c ->
          to.u1(TRIM_STREAMS).variable(c.bytesMax()).variable(c.oldestMillis());
      case Command.OpenQueue c ->
          to.u1(OPEN_QUEUE).sized(c.filter().text()).variable(c.queuesMax());
      case Command.DropQueue c ->
          filter(to.u1(c.filter().kind() == Kind.QUEUE ? DROP_QUEUE : DROP_GROUP), c.filter());
      case Command.WantReplayStreams c ->
          list(to.u1(WANT_REPLAY_STREAMS).sized(c.node()), c.streams(), CommandCodec::wantedStream);
      case Command.TrimReplayStreams c ->
          list(
              to.u1(TRIM_REPLAY_STREAMS).variable(c.bytesMax()),
              c.cutoffs(),
              (out, cutoff) -> out.u8(cutoff.stream()).variable(cutoff.oldestMillis()));
      case Command.Together c -> list(to.u1(TOGETHER), c.changes(), CommandCodec::write);
      case Command.Evict c -> to.u1(EVICT).sized(c.mountPoint()).variable(c.bytes());
      case Command.QueueFor c ->
          Records.writeMessage(to.u1(QUEUE_FOR).sized(c.clientId()), c.message());
      case Command.AdvanceReplay c -> {
        filter(to.u1(ADVANCE_REPLAY).sized(c.clientId()).variable(c.epoch()), c.filter());
        list(
            to,
            c.messages(),
            (out, replayed) ->
                Records.writeMessage(out.variable(replayed.offset()), replayed.message()));
        to.u8(c.next().stream()).variable(c.next().offset()).variable(c.next().sinceMillis());
      }
      case Command.Fire unused ->
          throw new IllegalArgumentException("Every node derives this by itself: " + command);
      case Command.Sweep unused ->
          throw new IllegalArgumentException("Every node derives this by itself: " + command);
    }
  }

  /// @throws StoreException if this version does not know the command, or it is damaged
  public static Command read(ByteReader from) {
    int kind = from.u1();
    return switch (kind) {
      case BEGIN_BATCH -> new Command.BeginBatch(from.string(), from.variable(), from.variable());
      case NODE_UP -> new Command.NodeUp(from.string(), from.variable());
      case NODE_GONE -> new Command.NodeGone(from.string());
      case DISOWN ->
          new Command.Disown(from.string(), from.variable(), list(from, ByteReader::string));
      case SET_LIMITS -> new Command.SetLimits(StoreLimits.read(from));
      case SET_DISK_CAPACITY -> new Command.SetDiskCapacity(from.variable());
      case CLAIM, CLAIM_SEPARATE_COPIES -> claim(from, kind == CLAIM_SEPARATE_COPIES);
      case CLAIM_AS -> claimAs(from);
      case RELEASE_SESSION -> new Command.ReleaseSession(from.string());
      case RELEASE_SESSIONS_OF -> new Command.ReleaseSessionsOf(list(from, ByteReader::string));
      case LEAVE_SESSION ->
          new Command.LeaveSession(
              from.string(),
              from.variable(),
              parting(from.u1()),
              from.variable() - 1,
              from.variable());
      case END_SESSION -> new Command.EndSession(from.string());
      case SUBSCRIBE ->
          new Command.Subscribe(
              from.string(), from.variable(), list(from, CommandCodec::subscription));
      case UNSUBSCRIBE ->
          new Command.Unsubscribe(from.string(), from.variable(), list(from, CommandCodec::filter));
      case SET_RIGHTS ->
          new Command.SetRights(
              from.string(),
              from.variable(),
              SessionRights.read(from),
              from.u1() == 0 ? null : SessionRights.read(from));
      case SWEEP_QUEUE ->
          new Command.SweepQueue(optional(from), from.variable(), from.u8(), from.u8());
      case WITHDRAW -> new Command.Withdraw(from.string(), list(from, CommandCodec::filter));
      case TAKE_EXCLUSIVE ->
          new Command.TakeExclusive(from.string(), from.string(), from.variable(), from.string());
      case DROP_EXCLUSIVE ->
          new Command.DropExclusive(from.string(), from.string(), list(from, ByteReader::string));
      case QUEUE_RETAINED ->
          new Command.QueueRetained(
              from.string(), from.variable(), subscription(from), optional(from));
      case APPEND -> append(from);
      case ASSIGN_SHARED ->
          new Command.AssignShared(
              group(from),
              from.variable(),
              list(
                  from,
                  reader ->
                      new Command.Assignment(reader.u8(), reader.string(), reader.variable())));
      case REMOVE_SHARED -> new Command.RemoveShared(group(from), from.variable(), numbers(from));
      case PUT_BACK -> new Command.PutBack(group(from), list(from, Records::readMessage));
      case END_SHARED -> new Command.EndShared(group(from), from.variable(), from.u8());
      case DELAY -> {
        long dueAtMillis = from.variable();
        long epoch = from.variable();
        int receivedId = from.variableInt();
        String clientId = optional(from);
        yield new Command.Delay(
            Records.readMessage(from), dueAtMillis, clientId, epoch, receivedId);
      }
      case WANT_STREAMS ->
          new Command.WantStreams(from.string(), list(from, CommandCodec::wantedStream));
      case WANT_FEATURE_STREAMS ->
          new Command.WantFeatureStreams(
              from.string(), from.string(), list(from, CommandCodec::wantedStream));
      case DISCARD_BACKLOG -> new Command.DiscardBacklog(from.u8(), from.string());
      case PAUSE_QUEUE -> new Command.PauseQueue(filterOf(Kind.QUEUE, from));
      case RECORD_MESSAGE -> new Command.RecordMessage(Records.readMessage(from), from.variable());
      case FOLLOWED -> followed(from);
      case SET_ASIDE -> setAside(from);
      case RETRY_SET_ASIDE -> new Command.RetrySetAside(from.string(), from.u8(), from.u8());
      case SETTLE_SET_ASIDE -> settleSetAside(from);
      case REQUEUE_SET_ASIDE ->
          new Command.RequeueSetAside(from.string(), from.string(), from.u8(), from.u8());
      case DISCARD_SET_ASIDE -> new Command.DiscardSetAside(from.string(), from.u8(), from.u8());
      case REPUBLISH ->
          new Command.Republish(from.variable(), followed(from), list(from, Records::readMessage));
      case ADD_TO_STREAM -> new Command.AddToStream(from.u8(), Records.readMessage(from));
      case KEEP_BIRTH ->
          new Command.KeepBirth(from.string(), from.string(), Records.readMessage(from));
      case TRIM_STREAMS -> new Command.TrimStreams(from.variable(), from.variable());
      case OPEN_QUEUE -> new Command.OpenQueue(filterOf(Kind.QUEUE, from), from.variableInt());
      case DROP_QUEUE -> new Command.DropQueue(filterOf(Kind.QUEUE, from));
      case DROP_GROUP -> new Command.DropQueue(filterOf(Kind.SHARED, from));
      case WANT_REPLAY_STREAMS ->
          new Command.WantReplayStreams(from.string(), list(from, CommandCodec::wantedStream));
      case TRIM_REPLAY_STREAMS ->
          new Command.TrimReplayStreams(
              from.variable(),
              list(from, reader -> new Command.Cutoff(reader.u8(), reader.variable())));
      case ADVANCE_REPLAY ->
          new Command.AdvanceReplay(
              from.string(),
              from.variable(),
              filterOf(Kind.REPLAY, from),
              list(
                  from,
                  reader -> new Command.Replayed(reader.variable(), Records.readMessage(reader))),
              new ReplayPosition(from.u8(), from.variable(), from.variable()));
      case TOGETHER -> new Command.Together(list(from, CommandCodec::read));
      case EVICT -> new Command.Evict(from.string(), from.variable());
      case QUEUE_FOR -> new Command.QueueFor(from.string(), Records.readMessage(from));
      case DROP_DELAYED -> new Command.DropDelayed(from.variable());
      case PUBREL_RECEIVED ->
          new Command.PubrelReceived(from.string(), from.variable(), from.variableInt());
      case PUBREC_RECEIVED ->
          new Command.PubrecReceived(from.string(), from.variable(), from.variable());
      case RENUMBER ->
          new Command.Renumber(from.string(), from.variable(), from.variable(), from.u2());
      case ACKNOWLEDGE -> new Command.Acknowledge(from.string(), from.variable(), numbers(from));
      case RETURN_SHARED -> new Command.ReturnShared(from.string(), from.variable(), numbers(from));
      case PUT_USER -> {
        String username = from.string();
        String passwordHash = from.string();
        boolean isNew = from.u1() != 0;
        yield new Command.PutUser(username, passwordHash, list(from, ByteReader::string), isNew);
      }
      case CHANGE_USER ->
          new Command.ChangeUser(
              from.string(),
              optional(from),
              optional(from),
              from.u1() == 0 ? null : list(from, ByteReader::string));
      case DROP_USER -> new Command.DropUser(from.string());
      case PUT_DOCUMENT ->
          new Command.PutDocument(from.string(), from.string(), from.u1() != 0, from.string());
      case REPLACE_DOCUMENT ->
          new Command.ReplaceDocument(from.string(), from.string(), from.string(), from.string());
      case DROP_DOCUMENT -> new Command.DropDocument(from.string(), from.string());
      default ->
          throw new StoreException(
              "A command has the unknown type " + kind + ": it was written by a newer version");
    };
  }

  // ---- commands with many fields

  private static void append(ByteWriter to, Command.Append c) {
    String clientId = c.clientId();
    boolean isPublisher = clientId != null && clientId.equals(c.message().publisher());
    to.u1(
        (isPublisher ? BY_PUBLISHER : clientId != null ? BY_OTHER : 0)
            | (c.receivedId() != 0 ? HAS_ID : 0)
            | (c.served().isEmpty() ? 0 : HAS_SERVED)
            | (c.arrivalMillis() == 0 ? 0 : HAS_ARRIVAL)
            | (c.isAcknowledged() ? IS_ACKNOWLEDGED : 0));
    Records.writeMessage(to, c.message());
    to.variable(c.epoch());
    if (clientId != null && !isPublisher) {
      to.sized(clientId);
    }
    if (c.receivedId() != 0) {
      to.u2(c.receivedId());
    }
    if (!c.served().isEmpty()) {
      list(
          to,
          c.served(),
          (writer, served) -> {
            filter(writer, served.group());
            writer.sized(served.node());
          });
    }
    if (c.arrivalMillis() != 0) {
      to.variable(c.arrivalMillis());
    }
  }

  private static Command.Append append(ByteReader from) {
    int flags = from.u1();
    Message message = Records.readMessage(from);
    long epoch = from.variable();
    String clientId =
        (flags & BY_PUBLISHER) != 0
            ? message.publisher()
            : (flags & BY_OTHER) != 0 ? from.string() : null;
    int receivedId = (flags & HAS_ID) != 0 ? from.u2() : 0;
    return new Command.Append(
        message,
        clientId,
        epoch,
        receivedId,
        (flags & HAS_SERVED) != 0
            ? list(from, reader -> new Command.Served(group(reader), reader.string()))
            : List.of(),
        (flags & HAS_ARRIVAL) != 0 ? from.variable() : 0,
        (flags & IS_ACKNOWLEDGED) != 0);
  }

  private static void claim(ByteWriter to, Command.Claim c) {
    Command.StoredWill will = c.will();
    to.u1((c.cleanStart() ? 1 : 0) | (c.persistent() ? 2 : 0) | (will != null ? 4 : 0))
        .sized(c.clientId())
        .sized(c.node())
        .variable(c.incarnation())
        .variable(c.expirySeconds())
        .variable(c.window());
    if (will != null) {
      Records.writeWill(to, will);
    }
  }

  private static Command.Claim claim(ByteReader from, boolean separateCopies) {
    int flags = from.u1();
    return new Command.Claim(
        from.string(),
        from.string(),
        from.variable(),
        (flags & 1) != 0,
        (flags & 2) != 0,
        from.variable(),
        from.variableInt(),
        (flags & 4) != 0 ? Records.readWill(from) : null,
        separateCopies);
  }

  private static void claimAs(ByteWriter to, Command.ClaimAs c) {
    to.u1((c.claim().separateCopies() ? 1 : 0) | (c.isInFile() ? 2 : 0) | (c.isBound() ? 4 : 0));
    claim(to, c.claim());
    optional(to, c.username());
  }

  private static Command.ClaimAs claimAs(ByteReader from) {
    int flags = from.u1();
    return new Command.ClaimAs(
        claim(from, (flags & 1) != 0), optional(from), (flags & 2) != 0, (flags & 4) != 0);
  }

  private static void followed(ByteWriter to, Command.Followed c) {
    to.u8(c.stream()).sized(c.follower()).variable(c.offset());
    to.variable(c.unread()).variable(c.written()).variable(c.rejected());
  }

  private static Command.Followed followed(ByteReader from) {
    return new Command.Followed(
        from.u8(),
        from.string(),
        from.variable(),
        from.variable(),
        from.variable(),
        from.variable());
  }

  private static void setAside(ByteWriter to, Command.SetAside c) {
    to.sized(c.destination()).sized(c.mountPoint());
    list(to, c.messages(), (out, message) -> message.write(out));
    to.u1(c.followed() == null ? 0 : 1);
    if (c.followed() != null) {
      followed(to, c.followed());
    }
  }

  private static Command.SetAside setAside(ByteReader from) {
    return new Command.SetAside(
        from.string(),
        from.string(),
        list(from, reader -> SetAsideMessage.read(0, reader)),
        from.u1() == 0 ? null : followed(from));
  }

  private static void settleSetAside(ByteWriter to, Command.SettleSetAside c) {
    numbers(to.sized(c.destination()).u8(c.request()).u8(c.triedBelow()), c.delivered());
    list(
        to,
        c.refused(),
        (out, refusal) -> out.u8(refusal.id()).sized(refusal.reason()).sized(refusal.retryState()));
    list(
        to,
        c.written(),
        (out, written) ->
            out.u8(written.stream()).sized(written.follower()).variable(written.points()));
  }

  private static Command.SettleSetAside settleSetAside(ByteReader from) {
    return new Command.SettleSetAside(
        from.string(),
        from.u8(),
        from.u8(),
        numbers(from),
        list(
            from,
            reader -> new SetAsideMessage.Refusal(reader.u8(), reader.string(), reader.sized())),
        list(from, reader -> new Command.Written(reader.u8(), reader.string(), reader.variable())));
  }

  private static Command.Parting parting(int ordinal) {
    Command.Parting[] all = Command.Parting.values();
    if (ordinal >= all.length) {
      throw new StoreException("Unknown type of client disconnect: " + ordinal);
    }
    return all[ordinal];
  }

  // ---- fields

  private static void wantedStream(ByteWriter to, Command.WantedStream stream) {
    to.sized(stream.name()).u8(stream.id()).sized(stream.filter());
    list(to, stream.followers(), ByteWriter::sized);
  }

  private static Command.WantedStream wantedStream(ByteReader from) {
    return new Command.WantedStream(
        from.string(), from.u8(), from.string(), list(from, ByteReader::string));
  }

  private static void subscription(ByteWriter to, StoredSubscription subscription) {
    filter(to, subscription.filter());
    Records.writeSubscription(to, subscription, null);
  }

  private static StoredSubscription subscription(ByteReader from) {
    return Records.readSubscription(from.string(), from);
  }

  private static void filter(ByteWriter to, SubscriptionFilter filter) {
    to.sized(filter.text());
  }

  private static SubscriptionFilter filter(ByteReader from) {
    String text = from.string();
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new StoreException("A command has the invalid filter '" + text + "'", e);
    }
  }

  /// Returns the cluster format that introduced a command.
  ///
  /// @param first the first byte of the encoded command
  public static int formatOf(byte first) {
    int kind = Byte.toUnsignedInt(first);
    if (kind >= CLAIM_AS) {
      return ClusterFormats.NINTH;
    }
    return kind < OPEN_QUEUE
        ? 1
        : kind < REPUBLISH ? 2 : kind < RENUMBER ? 3 : kind < EVICT ? 4 : 5;
  }

  private static SubscriptionFilter filterOf(Kind kind, ByteReader from) {
    SubscriptionFilter filter = filter(from);
    if (filter.kind() != kind) {
      throw new StoreException("A command needs a " + kind + " filter, but has " + filter.text());
    }
    return filter;
  }

  /// Reads the filter of a shared subscription.
  private static SubscriptionFilter group(ByteReader from) {
    SubscriptionFilter filter = filter(from);
    if (!filter.isShared()) {
      throw new StoreException("A command needs a shared group, but has " + filter.text());
    }
    return filter;
  }

  private static void optional(ByteWriter to, @Nullable String text) {
    to.u1(text == null ? 0 : 1);
    if (text != null) {
      to.sized(text);
    }
  }

  private static @Nullable String optional(ByteReader from) {
    return from.u1() == 0 ? null : from.string();
  }

  private static void numbers(ByteWriter to, long[] numbers) {
    to.variable(numbers.length);
    for (long number : numbers) {
      to.u8(number);
    }
  }

  private static long[] numbers(ByteReader from) {
    long[] numbers = new long[count(from, 8)];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = from.u8();
    }
    return numbers;
  }

  private static <T> void list(ByteWriter to, List<T> items, BiConsumer<ByteWriter, T> item) {
    to.variable(items.size());
    for (T element : items) {
      item.accept(to, element);
    }
  }

  private static <T> List<T> list(ByteReader from, Function<ByteReader, T> item) {
    int count = count(from, 1);
    List<T> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(item.apply(from));
    }
    return items;
  }

  /// Reads the number of items, and validates it before memory is allocated for them.
  private static int count(ByteReader from, int itemBytes) {
    int count = from.variableInt();
    if (count > from.left() / itemBytes) {
      throw new StoreException("A command has %d items in %d bytes".formatted(count, from.left()));
    }
    return count;
  }
}
