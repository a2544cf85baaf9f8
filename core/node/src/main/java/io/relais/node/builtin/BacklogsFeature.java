package io.relais.node.builtin;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.DiscardedBacklogs;
import io.relais.api.Items;
import io.relais.api.PausedBacklog;
import io.relais.api.Role;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.Store;
import io.relais.node.builtin.PausedBacklogs.Found;
import io.relais.node.context.FeatureContext;
import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Trouble;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises alarms for [PausedBacklogs] and [StalledBacklogs], and lets administrators list and
/// delete the paused ones.
///
/// Owner: any thread. This object's lock guards the state of the alarm. Limits: [#LISTED_MAX]
/// alarms, and one more that counts the rest.
public final class BacklogsFeature implements Feature {
  private static final Logger LOG = LoggerFactory.getLogger(BacklogsFeature.class);

  /// Raised after a few checks, because a removed destination first gets its last messages.
  private static final AlarmKind PAUSED = AlarmKind.warning("backlog-paused").after(3, 1);

  private static final int LISTED_MAX = 20;
  private static final int COMMANDS_MAX = 5;

  private final Store store;
  private final PausedBacklogs backlogs;
  private final StalledBacklogs stalled;
  private final AuditLog audit;
  private @Nullable CompletableFuture<?> search;
  private volatile List<Trouble> troubles = List.of();

  public BacklogsFeature(FeatureContext context) {
    store = context.broker().store();
    backlogs = new PausedBacklogs(context.broker(), context.running());
    stalled = new StalledBacklogs(context.broker(), context.running());
    audit = context.api().audit();
    context.routes(this::addTo);
    context.alarms(List.of(PAUSED, StalledBacklogs.STALLED), this::troubles);
  }

  private void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/backlogs",
            Role.VIEWER,
            "List the messages that are kept for entries that are no longer configured")
        .givesPageOf(PausedBacklog.class)
        .of(NodeScope.leader(store))
        .handler(this::list);
    operations
        .delete(
            "/api/v1/backlogs/{kind}/{name}",
            Role.ADMINISTRATOR,
            "Discard the messages of a removed rule, sink, bridge, queue, stream or webhook")
        .query("destination", String.class, "Only the messages for this destination of a rule")
        .query("filter", String.class, "Only the queue with this topic filter")
        .gives(DiscardedBacklogs.class)
        .of(NodeScope.leader(store))
        .handler(this::delete);
  }

  private Items<PausedBacklog> list(Call call) {
    var all = new TreeMap<String, PausedBacklog>();
    for (Found found : BrokerAnswers.await(backlogs.find())) {
      PausedBacklog backlog = found.backlog();
      String part =
          requireNonNullElse(backlog.destination(), requireNonNullElse(backlog.filter(), ""));
      all.put(subject(backlog) + " " + part, backlog);
    }
    return Pages.of(all.navigableKeySet(), call, all::get);
  }

  private DiscardedBacklogs delete(Call call) {
    String kind = call.path("kind");
    String name = call.path("name");
    long messages = backlogs.discard(kind, name, call.query("destination"), call.query("filter"));
    LOG.info("Discarded {} messages of the {} {} on request", messages, kind, name);
    audit.note(call, Map.of("kind", kind, "name", name, "messages", messages), null);
    return new DiscardedBacklogs(messages);
  }

  /// Returns the result of the last search, and starts the next one, so that it never blocks.
  private synchronized List<Trouble> troubles() {
    if (!store.leads()) {
      troubles = List.of();
    } else if (search == null || search.isDone()) {
      List<Trouble> ofStalled = stalled.troubles().stream().limit(LISTED_MAX).toList();
      search = backlogs.find().thenAccept(found -> troubles = troublesOf(found, ofStalled));
    }
    return troubles;
  }

  private static List<Trouble> troublesOf(List<Found> all, List<Trouble> ofStalled) {
    Map<String, List<PausedBacklog>> bySubject = new TreeMap<>();
    for (Found found : all) {
      bySubject
          .computeIfAbsent(subject(found.backlog()), unused -> new ArrayList<>())
          .add(found.backlog());
    }
    List<Trouble> result = new ArrayList<>(ofStalled);
    bySubject.entrySet().stream()
        .limit(LISTED_MAX)
        .forEach(entry -> result.add(trouble(entry.getKey(), entry.getValue())));
    if (bySubject.size() > LISTED_MAX) {
      result.add(
          new Trouble(
              PAUSED,
              null,
              "messages are kept for %d more entries that are no longer configured; see 'relais ctl backlogs'"
                  .formatted(bySubject.size() - LISTED_MAX)));
    }
    return result;
  }

  private static Trouble trouble(String subject, List<PausedBacklog> parts) {
    PausedBacklog first = parts.getFirst();
    String owner =
        first.kind().equals(PausedBacklogs.RULE)
            ? "the %s %s of the %s"
                .formatted(
                    parts.size() == 1 ? "destination" : "destinations",
                    String.join(", ", parts.stream().map(PausedBacklog::destination).toList()),
                    subject)
            : "the " + subject;
    String condition =
        List.of("bridge", "webhook").contains(first.kind())
            ? " with the same URL or the same topics"
            : "";
    String commands =
        parts.stream()
            .limit(COMMANDS_MAX)
            .map(part -> "%d with '%s'".formatted(part.messages(), deleteCommand(part)))
            .collect(Collectors.joining(", "));
    return new Trouble(
        PAUSED,
        subject,
        "%d messages are kept for %s, which the configuration no longer has. Restore the entry%s to resume, or discard %s%s"
            .formatted(
                parts.stream().mapToLong(PausedBacklog::messages).sum(),
                owner,
                condition,
                commands,
                parts.size() > COMMANDS_MAX ? "; 'relais ctl backlogs' lists the rest" : ""));
  }

  /// Returns a command that deletes only this backlog, even if more are paused by the time it runs.
  private static String deleteCommand(PausedBacklog backlog) {
    String destination = backlog.destination();
    String filter = backlog.filter();
    return "relais ctl backlogs delete %s %s%s%s"
        .formatted(
            backlog.kind(),
            shellWord(backlog.name()),
            destination == null ? "" : " --destination " + shellWord(destination),
            filter == null ? "" : " --filter " + shellWord(filter));
  }

  private static String shellWord(String word) {
    return word.matches("[\\w@~./+-]+")
        ? word
        : '"' + word.replaceAll("[\"$`\\\\]", "\\\\$0") + '"';
  }

  private static String subject(PausedBacklog backlog) {
    return backlog.kind() + " " + backlog.name();
  }
}
