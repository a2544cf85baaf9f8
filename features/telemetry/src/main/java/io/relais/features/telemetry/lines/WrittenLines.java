package io.relais.features.telemetry.lines;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import io.relais.storage.Message;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Collects the accepted lines of an InfluxDB write request into one message, which the store
/// queues for the database's sinks. Such messages exist since cluster format 6. The payload is line
/// protocol in which every line has a timestamp in nanoseconds, so a sink that sends raw messages
/// can forward it. No data rule's filter matches the topic, so a client cannot forge such a message
/// by publishing.
///
/// Owner: the request thread.
public final class WrittenLines {
  private static final String TOPIC = "$write";
  private static final int LINES_MAX = 5_000;

  private final int bytesMax;
  private final ByteArrayOutputStream payload = new ByteArrayOutputStream();
  private int lines;

  /// @param bytesMax the total size of the collected lines at which this buffer is full. The line
  ///   that reaches this size is still included
  public WrittenLines(int bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Adds the line that the parser has just read from the scanner.
  public void add(LineScanner scanner, LineParser parser, long timeNanos) {
    if (parser.hasTimeInNanos()) {
      payload.write(scanner.bytes(), 0, scanner.length());
      payload.write('\n');
    } else {
      payload.write(scanner.bytes(), 0, parser.fieldsEnd());
      payload.writeBytes((" " + timeNanos + "\n").getBytes(UTF_8));
    }
    lines++;
  }

  public boolean isEmpty() {
    return lines == 0;
  }

  public boolean isFull() {
    return lines == LINES_MAX || payload.size() >= bytesMax;
  }

  /// Returns the collected lines as one message, and empties the buffer.
  public Message take() {
    Message entry = Message.of(TOPIC, payload.toByteArray(), 1, false);
    payload.reset();
    lines = 0;
    return entry;
  }

  public static boolean isIn(Message message) {
    return message.topic().equals(TOPIC);
  }

  public static List<Point> read(Message entry, SeriesKeyCache keys) throws Unreadable {
    var scanner = new LineScanner(new ByteArrayInputStream(entry.payload()));
    var parser = new LineParser(keys, 1, LineParser.NO_TIME);
    List<Point> points = new ArrayList<>();
    try {
      while (scanner.next()) {
        points.add(parser.parse(scanner));
      }
    } catch (IOException | InvalidLineException e) {
      throw new Unreadable(
          Unreadable.Reason.INVALID_LINE_PROTOCOL,
          "Line " + scanner.lineNumber() + " cannot be read: " + e.getMessage());
    }
    return points;
  }
}
