package io.relais.features.telemetry.stream;

import io.relais.features.telemetry.alarm.TelemetryHealth;
import io.relais.node.feature.Trouble;
import io.relais.storage.MountUsage;
import io.relais.storage.StreamState;
import io.relais.storage.Streams;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the backlogs and replay streams that are half full or full, and the backlogs that have
/// reached half of a configured limit, or have just lost messages to such a limit.
///
/// Owner: the lock of [Telemetry].
public final class BacklogAlarms {
  private static final Logger LOG = LoggerFactory.getLogger(BacklogAlarms.class);
  private static final long LOSS_REPORT_MILLIS = TimeUnit.MINUTES.toMillis(1);
  private static final long GROWTH_PERIOD_MILLIS = TimeUnit.MINUTES.toMillis(5);
  private static final double THRESHOLD = 0.5;

  // The room varies, and a slow destination takes a few messages at a time. Neither must clear an
  // alarm.
  private static final double CLEAR_HIGH = 0.4;
  private static final double CLEAR_FULL = 0.95;

  private record Sample(long millis, long bytes) {}

  /// What is remembered of one stream between the checks.
  private static final class Trend {
    private Sample start; // between one and two periods old, or else the first sample
    private Sample nextStart;
    private long lost;
    private long losesUntilMillis;
    private boolean isHigh;
    private boolean isFull;

    Trend(StreamState stream, long nowMillis) {
      start = new Sample(nowMillis, stream.activeBytes());
      nextStart = start;
      lost = lostIn(stream);
    }

    void see(StreamState stream, long nowMillis) {
      if (nowMillis - nextStart.millis >= GROWTH_PERIOD_MILLIS) {
        start = nextStart;
        nextStart = new Sample(nowMillis, stream.activeBytes());
      }
      long lostNow = lostIn(stream);
      if (lostNow > lost && StreamKeeper.isOfRule(stream)) {
        if (nowMillis >= losesUntilMillis) {
          LOG.warn(
              "The rule {} is losing its oldest messages, because its backlog has reached a limit",
              stream.name());
        }
        losesUntilMillis = nowMillis + LOSS_REPORT_MILLIS;
      }
      lost = lostNow;
    }

    private static long lostIn(StreamState stream) {
      return stream.followers().values().stream().mapToLong(StreamState.Position::lost).sum();
    }
  }

  /// @param fullBytes the size at which the stream is full
  /// @param isOfTenant whether the stream reaches its tenant's limit first
  private record Fill(long bytes, double fullBytes, boolean isOfTenant) {
    double share() {
      return Math.min(1, bytes / Math.max(1, fullBytes));
    }
  }

  private final Streams backlogs;
  private final Streams replayStreams;
  private Map<Long, Trend> trends = Map.of(); // by stream ID

  public BacklogAlarms(Streams backlogs, Streams replayStreams) {
    this.backlogs = backlogs;
    this.replayStreams = replayStreams;
  }

  /// @param nowMillis the time on the store's clock
  public List<Trouble> troubles(Duration backlogAge, long nowMillis) {
    Map<Long, Trend> next = new HashMap<>();
    List<Trouble> found = new ArrayList<>();
    List<StreamState> all = new ArrayList<>(backlogs.all());
    all.addAll(replayStreams.all());
    all.removeIf(StreamState::hasEnded);
    List<StreamState> ofRules = all.stream().filter(StreamKeeper::isOfRule).toList();
    long ruleBytes = ofRules.stream().mapToLong(StreamState::bytes).sum();
    for (StreamState stream : all) {
      Trend known = trends.get(stream.id());
      Trend trend = known == null ? new Trend(stream, nowMillis) : known;
      trend.see(stream, nowMillis);
      next.put(stream.id(), trend);
      double ofLimit = 0;
      if (StreamKeeper.isOfRule(stream)) {
        boolean isLarge = stream.bytes() >= ruleBytes / ofRules.size();
        ofLimit =
            Math.max(
                (double) waitedMillis(stream, nowMillis) / backlogAge.toMillis(),
                isLarge ? (double) ruleBytes / backlogs.bytesMax() : 0);
      }
      Fill fill = fillOf(stream);
      trend.isFull = fill.share() >= (trend.isFull ? CLEAR_FULL : 1);
      trend.isHigh = Math.max(ofLimit, fill.share()) >= (trend.isHigh ? CLEAR_HIGH : THRESHOLD);
      Trouble trouble = trouble(stream, fill, trend, ofLimit, nowMillis);
      if (trouble != null) {
        found.add(trouble);
      }
      // `backlog-high` stays active, because its end would be reported as an all-clear.
      if (trend.isFull) {
        found.add(
            new Trouble(
                TelemetryHealth.BACKLOG_FULL,
                Streams.labelOf(stream.name()),
                100 * fill.share(),
                100,
                refusal(stream) + ". " + advice(stream, fill)));
      }
    }
    trends = next;
    return found;
  }

  /// @param ofLimit the share of a configured age or size that the stream has reached
  private @Nullable Trouble trouble(
      StreamState stream, Fill fill, Trend trend, double ofLimit, long nowMillis) {
    double share = Math.max(ofLimit, fill.share());
    boolean loses = nowMillis < trend.losesUntilMillis;
    if (!loses && !trend.isHigh) {
      return null;
    }
    String message;
    if (!trend.isFull && (loses || ofLimit > fill.share())) {
      message =
          "%s%s; Relais %s the oldest at telemetry.backlog-bytes or after telemetry.backlog-age"
              .formatted(
                  contents(stream, unused -> true),
                  age(stream, nowMillis),
                  loses ? "is deleting" : "will delete");
    } else {
      // The oldest message may be one that only a paused destination keeps.
      message =
          "%s%s; %s. %s"
              .formatted(
                  contents(stream, stream::isActive),
                  stream.paused().isEmpty() ? age(stream, nowMillis) : "",
                  trend.isFull
                      ? refusal(stream)
                      : outlook(noun(stream), fill, trend.start, nowMillis),
                  advice(stream, fill));
    }
    return new Trouble(
        TelemetryHealth.BACKLOG_HIGH,
        Streams.labelOf(stream.name()),
        100 * share,
        100 * THRESHOLD,
        message);
  }

  private Fill fillOf(StreamState stream) {
    long bytes = stream.wanted().isEmpty() ? 0 : stream.activeBytes();
    double fullBytes = (isReplay(stream) ? replayStreams : backlogs).fullBytes(stream);
    if (isReplay(stream) && bytes < fullBytes && replayStreams.bytesMax() < fullBytes) {
      return new Fill(0, fullBytes, false); // limits.stream-bytes stops the growth in time
    }
    // A small backlog is not the reason why its tenant is full.
    MountUsage tenant = backlogs.tenantOf(stream);
    if (tenant == null || bytes < tenant.bytesMax() / 4) {
      return new Fill(bytes, fullBytes, false);
    }
    long roomBytes = tenant.roomBytes();
    double tenantBytes = (double) bytes + (roomBytes < stream.bytesOf(1) ? 0 : (double) roomBytes);
    return new Fill(bytes, Math.min(fullBytes, tenantBytes), tenantBytes < fullBytes);
  }

  private static boolean isReplay(StreamState stream) {
    return stream.name().startsWith(Streams.REPLAY);
  }

  /// Describes the messages of the slowest of the chosen followers.
  private static String contents(StreamState stream, Predicate<String> isChosen) {
    List<String> followers = stream.followers().keySet().stream().filter(isChosen).toList();
    long most = followers.stream().mapToLong(stream::waiting).max().orElse(0);
    String messages = "%d messages (%d MiB)".formatted(most, stream.bytesOf(most) >> 20);
    if (isReplay(stream)) {
      return "the stream holds " + messages;
    }
    return messages
        + " are waiting for "
        + (StreamKeeper.isOfRule(stream)
            ? followers.stream()
                .filter(follower -> stream.waiting(follower) == most)
                .collect(Collectors.joining(", "))
            : "the " + Streams.labelOf(stream.name()));
  }

  private static String age(StreamState stream, long nowMillis) {
    return ", the oldest for %d s".formatted(waitedMillis(stream, nowMillis) / 1_000);
  }

  private static long waitedMillis(StreamState stream, long nowMillis) {
    return stream.first() == stream.next() || stream.passed() == stream.next()
        ? 0
        : nowMillis - stream.oldestMillis();
  }

  private static String noun(StreamState stream) {
    return isReplay(stream) ? "stream" : "backlog";
  }

  private static String refusal(StreamState stream) {
    return "the %s is full, so Relais refuses its QoS 1 and 2 messages and does not record QoS 0"
        .formatted(noun(stream));
  }

  private static String outlook(String noun, Fill fill, Sample start, long nowMillis) {
    if (fill.bytes <= start.bytes) {
      return "the %s is not growing now, but refuses new messages at about %d MiB"
          .formatted(noun, (long) fill.fullBytes >> 20);
    }
    double millis =
        (fill.fullBytes - fill.bytes) / (fill.bytes - start.bytes) * (nowMillis - start.millis);
    long minutes = Math.max(1, (long) Math.ceil(millis / 60_000));
    return "at this rate, the %s is full in about %s, and then refuses new messages"
        .formatted(noun, minutes < 120 ? minutes + " min" : minutes / 60 + " h");
  }

  private static String advice(StreamState stream, Fill fill) {
    if (isReplay(stream)) {
      return "Shorten its retention, set limits.stream-bytes, or make room on the disk";
    }
    return fill.isOfTenant
        ? "Fix the destination, or raise the tenant's stored-bytes"
        : "Fix the destination, or make room on the disk or in limits.store-bytes";
  }
}
