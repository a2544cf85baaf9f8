package io.relais.rest;

import io.relais.api.AuditEntry;
import io.relais.api.Json;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.TimeIds;
import io.relais.runtime.problem.ApiException;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Records all changes made through the API: who changed something, from where, and the values
/// before and after.
///
/// Owner: any thread. The audit entries are kept in the store. Limits: the newest [#KEPT_MAX]
/// entries, or fewer if they are large, and the newest [#SIGN_INS_MAX] sign-ins, which cannot
/// displace other entries. See [AuditedChange] for the size of the values.
public final class AuditLog {
  /// Stands for the new value of a secret.
  public static final String CHANGED = "(changed)";

  static final int KEPT_MAX = 10_000;
  private static final int SIGN_INS_MAX = 1_000;
  private static final int PATH_CHARS_MAX = 1_024;
  // the maximum number of entries that can wait for a quorum before they are stored
  private static final int WAITING_MAX = 1_000;

  private final DocumentCollection<AuditEntry> entries;
  private final DocumentCollection<AuditEntry> signIns;
  private final Administration broker;
  private final TimeIds ids;
  private final AtomicLong waiting = new AtomicLong();
  private final AtomicLong waitingSignIns = new AtomicLong();

  public AuditLog(Administration broker) {
    this.broker = broker;
    this.entries = new DocumentCollection<>(broker, "audit", AuditEntry.class);
    this.signIns = new DocumentCollection<>(broker, "sign-ins", AuditEntry.class);
    this.ids = new TimeIds("%019d", broker.store());
  }

  /// Records a change made through the API.
  ///
  /// @param before the old value without secrets, or null if there was none
  /// @param after the new value without secrets, or null if the value was removed
  public void note(Call call, @Nullable Object before, @Nullable Object after) {
    note(call, action(call), before, after);
  }

  /// Records a change that the request's method and path would not describe.
  ///
  /// @param action the request that makes only this change, like `DELETE /api/v1/keys/1`
  public void note(Call call, String action, @Nullable Object before, @Nullable Object after) {
    note(call.caller().name(), call.address(), action, before, after);
  }

  /// Records a successful sign-in. It does not wait, because signing in must work when the store
  /// does not.
  public void noteSignIn(Call call, String account) {
    if (broker.store().hasQuorum()) {
      waitingSignIns.set(0);
    } else if (waitingSignIns.incrementAndGet() > SIGN_INS_MAX) {
      return;
    }
    signIns.putLater(
        ids.next(broker.store().logTimeMillis()),
        new AuditEntry(
            broker.store().calendar().now(), account, call.address(), action(call), null, null));
    signIns.ids().descendingSet().stream().skip(SIGN_INS_MAX).forEach(signIns::dropLater);
  }

  /// Records a change that was made from the command line on this node's machine.
  public void noteCommand(String command, Object after) {
    note("command line", broker.store().node(), command, null, after);
  }

  private void note(
      String who, String from, String action, @Nullable Object before, @Nullable Object after) {
    long now = broker.store().logTimeMillis();
    AuditedChange change = AuditedChange.of(before, after);
    var entry =
        new AuditEntry(
            broker.store().calendar().now(), who, from, action, change.before(), change.after());
    if (!broker.store().hasQuorum()) {
      noteLater(ids.next(now), entry);
      return;
    }
    entries.put(ids.next(now), entry);
    waiting.set(0);
    entries.dropOldest(KEPT_MAX);
  }

  /// Submits an entry without waiting until it is stored, for use while the cluster has no quorum.
  /// Downloads, such as a backup, are audited too, and must still work then.
  private void noteLater(String id, AuditEntry entry) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      throw ApiException.noQuorum(
          "Too many audit log entries are waiting for "
              + Objects.requireNonNull(broker.store().cluster()).missing());
    }
    entries.putLater(id, entry);
  }

  /// Returns the method and the path of a request.
  public static String action(Call call) {
    String path = call.origin().path();
    return call.origin().method()
        + " "
        + (path.length() <= PATH_CHARS_MAX ? path : path.substring(0, PATH_CHARS_MAX) + "...");
  }

  /// Returns a user or an account as JSON, with a property that says that the password was
  /// replaced.
  public static ObjectNode withNewPassword(Object owner) {
    return Json.MAPPER.<ObjectNode>valueToTree(owner).put("password", CHANGED);
  }

  public NavigableSet<String> newestFirst() {
    var all = new TreeSet<>(entries.ids());
    all.addAll(signIns.ids());
    return all.descendingSet();
  }

  public @Nullable AuditEntry get(String id) {
    AuditEntry change = entries.get(id);
    return change == null ? signIns.get(id) : change;
  }
}
