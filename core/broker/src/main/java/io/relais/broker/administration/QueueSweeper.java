package io.relais.broker.administration;

import io.relais.broker.access.Authentication;
import io.relais.broker.access.LivePolicy;
import io.relais.broker.access.Rules;
import io.relais.broker.access.StoredRights;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.loop.Loop;
import io.relais.cluster.Store;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.KeptState;
import io.relais.storage.SessionRights;
import io.relais.storage.Users;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Removes expired and unreadable messages from the stored queues. When the access rules have
/// changed, it first updates the rights of all sessions, so that outdated rights delete nothing. In
/// a cluster, the leader does this work.
///
/// Owner: the first loop. Limits: one step at a time, which reviews up to [#SESSIONS_PER_STEP]
/// sessions or sweeps one page of entries.
final class QueueSweeper {
  private static final long POLL_INTERVAL_MILLIS = 1_000;

  /// The pause after a step that has changed nothing, which leaves the applier to the clients.
  private static final long PAUSE_MILLIS = 2;

  private static final int SESSIONS_PER_STEP = 200;

  /// The node may have been started with the wrong file, so the rules that it has started with take
  /// no rights away for this long.
  private static final long GRACE_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /// What the rights of offline sessions depend on.
  private record Basis(
      @Nullable Rules rules, long groupChanges, boolean mayBringRules, boolean mayNarrow) {}

  /// What the sweeper reads from the store without a query.
  ///
  /// @param isResponsible whether this node does the work
  record Stored(
      BooleanSupplier isResponsible,
      Supplier<Set<String>> clientIds,
      Function<String, SessionRights> rights,
      Supplier<Users> users,
      BooleanSupplier isSweepDue,
      LongSupplier logTimeMillis) {
    static Stored of(Store store) {
      return new Stored(
          () -> store.leads() && store.format() >= ClusterFormats.NINTH,
          store::clientIds,
          store::rightsOf,
          store::users,
          store::isSweepDue,
          store::logTimeMillis);
    }
  }

  private final Stored store;
  private final LivePolicy policy;
  private final Authentication authentication;
  private final Loop loop;
  private @Nullable Basis reviewed; // null unless this node does the work
  private Iterator<String> unreviewed = Collections.emptyIterator();
  private boolean isBusy;
  private boolean hasGraceEnded;

  QueueSweeper(Stored store, LivePolicy policy, Authentication authentication, Loop loop) {
    this.store = store;
    this.policy = policy;
    this.authentication = authentication;
    this.loop = loop;
  }

  /// May be called from any thread.
  void start() {
    var unusedGrace =
        loop.eventLoop().schedule(this::endGrace, GRACE_MILLIS, TimeUnit.MILLISECONDS);
    var unused =
        loop.eventLoop()
            .scheduleWithFixedDelay(
                () -> {
                  if (!isBusy) {
                    step();
                  }
                },
                POLL_INTERVAL_MILLIS,
                POLL_INTERVAL_MILLIS,
                TimeUnit.MILLISECONDS);
  }

  private void step() {
    isBusy = false;
    if (!store.isResponsible.getAsBoolean()) {
      reviewed = null;
      return;
    }
    Rules rules = policy.generalRules();
    var basis =
        new Basis(
            rules,
            rules != null && rules.usesGroups() ? store.users.get().groupChanges() : 0,
            authentication.mayBringRules(),
            mayNarrow());
    if (!basis.equals(reviewed)) {
      reviewed = basis;
      unreviewed = store.clientIds.get().iterator();
    }
    if (unreviewed.hasNext()) {
      isBusy = true;
      review(rules);
    } else if (store.isSweepDue.getAsBoolean()) {
      isBusy = true;
      loop.lane().lookNow(state -> state.planSweeps(store.logTimeMillis.getAsLong()), this::submit);
    }
  }

  private void endGrace() {
    hasGraceEnded = true;
  }

  private boolean mayNarrow() {
    return policy.haveRulesChanged() || hasGraceEnded;
  }

  private void review(@Nullable Rules rules) {
    boolean mayDeny = rules != null && !rules.rules().isEmpty();
    List<String> clientIds = new ArrayList<>();
    for (int seen = 0;
        seen < 50 * SESSIONS_PER_STEP
            && clientIds.size() < SESSIONS_PER_STEP
            && unreviewed.hasNext();
        seen++) {
      String clientId = unreviewed.next();
      if ((mayDeny || store.rights.apply(clientId).isLimited())
          && !clientId.startsWith(ConnectionControl.BRIDGE_PREFIX)) {
        clientIds.add(clientId);
      }
    }
    if (clientIds.isEmpty()) {
      submit(List.of());
      return;
    }
    loop.lane()
        .lookNow(state -> readers(state, clientIds), sessions -> submit(changedRights(sessions)));
  }

  private static List<KeptState.Reader> readers(KeptState state, List<String> clientIds) {
    List<KeptState.Reader> readers = new ArrayList<>();
    for (String clientId : clientIds) {
      KeptState.Reader reader = state.reader(clientId);
      if (reader != null) {
        readers.add(reader);
      }
    }
    return readers;
  }

  private List<Command> changedRights(List<KeptState.Reader> sessions) {
    List<Command> commands = new ArrayList<>();
    for (KeptState.Reader session : sessions) {
      SessionRights rights =
          StoredRights.reviewed(
              session,
              policy.generalRules(),
              store.users.get()::groups,
              authentication.mayBringRules());
      if (!mayNarrow() && !rights.equals(session.rights())) {
        rights = rights.unlimited();
      }
      if (!rights.equals(session.rights())) {
        commands.add(
            new Command.SetRights(session.clientId(), session.epoch(), rights, session.rights()));
      }
    }
    return commands;
  }

  /// Takes the next step when the commands have been applied.
  private void submit(List<? extends Command> commands) {
    if (commands.isEmpty()) {
      var unused = loop.eventLoop().schedule(this::step, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      return;
    }
    int[] pending = {commands.size()};
    for (Command command : commands) {
      loop.lane()
          .submit(
              command,
              unused -> {
                if (--pending[0] == 0) {
                  step();
                }
              });
    }
  }
}
