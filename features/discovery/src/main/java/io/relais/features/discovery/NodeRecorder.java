package io.relais.features.discovery;

import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.features.telemetry.TelemetryFeature;
import io.relais.features.telemetry.imports.FieldMove;
import io.relais.features.telemetry.stream.DeletionEntry;
import io.relais.rest.Call;
import io.relais.rules.history.History;
import io.relais.rules.history.QueryException;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets [DeviceHistory] change the data rules and the history of a running node.
record NodeRecorder(Administration broker, TelemetryFeature telemetry, Clock clock)
    implements DeviceHistory.Recorder {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRecorder.class);
  private static final String NOT_MOVED =
      "The first readings in a new unit may stay in the old field of the rule {}: {}";

  @Override
  public void put(
      @Nullable Call call, RulePlan.Wanted rule, List<String> sinks, Map<String, String> sinkTags) {
    telemetry
        .ruleChanges()
        .putForDevice(
            call,
            rule.name(),
            rule.filter(),
            rule.fields(),
            rule.before(),
            rule.moved(),
            sinks,
            sinkTags);
  }

  @Override
  public void add(String rule, Message entry) {
    var unused = isAdded(rule, entry);
  }

  private boolean isAdded(String rule, Message entry) {
    StreamState stream = broker.store().streams().get(rule);
    return stream != null
        && BrokerAnswers.found(broker.submit(new Command.AddToStream(stream.id(), entry)));
  }

  @Override
  public void move(FieldMove move) {
    History history = telemetry.history();
    long belowMillis = clock.millis();
    if (history.corrections() == null
        || broker.store().format() < ClusterFormats.FIFTH
        || telemetry.flushHistory(move.rule()::equals) != null) {
      LOG.warn(NOT_MOVED, move.rule(), "the history cannot be corrected now");
      return;
    }
    try {
      List<Message> copies = move.copies(history, belowMillis);
      if (!copies.isEmpty() && copies.stream().allMatch(entry -> isAdded(move.rule(), entry))) {
        move.deletions(belowMillis).forEach(range -> add(move.rule(), DeletionEntry.of(range)));
      }
    } catch (IOException | QueryException | ApiException e) {
      LOG.warn(NOT_MOVED, move.rule(), e.getMessage());
    }
  }

  @Override
  public void drop(List<String> names) {
    telemetry.ruleChanges().dropOfDevices(names);
  }
}
