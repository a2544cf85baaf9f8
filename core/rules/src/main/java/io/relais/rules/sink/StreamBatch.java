package io.relais.rules.sink;

import io.relais.rules.rule.NamedFilter;
import io.relais.spi.Batch;
import io.relais.spi.Message;
import io.relais.spi.Point;
import io.relais.storage.PublishedMessages;
import io.relais.storage.StreamBlock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [Batch] for a sink: consecutive messages that were stored for one data rule, with the data
/// points that were read from them.
public record StreamBatch(
    String measurement,
    long stream,
    long firstOffset,
    long nextOffset,
    long firstMillis,
    long lastMillis,
    List<Point> points,
    List<Batch.Entry> entries,
    boolean isOfDatabase,
    boolean isSetAside)
    implements Batch {

  /// Creates a batch for a data rule that gets its points from MQTT messages, not from InfluxDB
  /// clients.
  public StreamBatch(
      String measurement,
      long stream,
      long firstOffset,
      long nextOffset,
      long firstMillis,
      long lastMillis,
      List<Point> points,
      List<Batch.Entry> entries) {
    this(
        measurement,
        stream,
        firstOffset,
        nextOffset,
        firstMillis,
        lastMillis,
        points,
        entries,
        false,
        false);
  }

  /// A message that was stored for a data rule, with the data points that were read from it.
  ///
  /// @param filter the data rule's topic filter, which gives names to the levels of the topic
  /// @param arrivalLogMillis the arrival time on the store's clock, which governs expiry
  /// @param positions the position of each point among all points of the message, or an empty list
  ///   if no point is omitted
  public record Recorded(
      StreamBlock.Entry stored,
      NamedFilter filter,
      List<Point> points,
      long arrivalLogMillis,
      List<Integer> positions)
      implements Batch.Entry {
    /// Returns the position within the message of the element of [#points] at this index.
    public int positionOf(int index) {
      return positions.isEmpty() ? index : positions.get(index);
    }

    @Override
    public long offset() {
      return stored.offset();
    }

    @Override
    public long arrivalMillis() {
      return stored.arrivalMillis();
    }

    @Override
    public @Nullable String clientId() {
      return stored.message().publisher();
    }

    @Override
    public Message message() {
      return PublishedMessages.toSpi(stored.message(), arrivalLogMillis);
    }

    @Override
    public @Nullable String level(String name) {
      int position = filter.position(name);
      if (position < 0) {
        return null;
      }
      String[] levels = stored.message().topic().split("/", -1);
      // a level is missing if the message was recorded before the filter changed
      return position < levels.length ? levels[position] : "";
    }
  }
}
