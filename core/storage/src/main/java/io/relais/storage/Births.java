package io.relais.storage;

import static java.util.Objects.requireNonNullElse;

import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// What the births of Sparkplug devices say about their metrics. Data means something only with the
/// birth before it. So if a new birth differs, the earlier one stays for the messages that wait in
/// streams.
///
/// The current birth is a document with the name of its topic. An earlier one has a line break and
/// a number after the topic, and its first line has the offsets at which it ended in each stream.
///
/// Owner: the applier. Any thread may call the public methods. Limits: [#SHARES] times those of
/// [Documents], and [#EARLIER_MAX]. Beyond them, a birth is unknown, and never a wrong one.
public final class Births {
  private static final String COLLECTION = "sparkplug-births";
  private static final int EARLIER_MAX = 16;
  private static final int SHARES = 5;

  private final Documents documents;
  private final Streams streams;
  private final Progress progress;
  private final AtomicLong forgotten = new AtomicLong();

  Births(Documents documents, Streams streams, Progress progress) {
    this.documents = documents;
    this.streams = streams;
    this.progress = progress;
  }

  /// @return empty if the birth is unknown
  public String current(String topic) {
    return requireNonNullElse(documents.get(COLLECTION, topic), "");
  }

  /// The birth that came before a message of a stream.
  public String at(String topic, long stream, long offset) {
    String current = current(topic); // first, because it is replaced last
    for (String earlierBirth : earlier(topic).values()) {
      if (offset < end(earlierBirth, stream)) {
        return earlierBirth.substring(earlierBirth.indexOf('\n') + 1);
      }
    }
    return current;
  }

  /// How many births had no room since the start.
  public long forgotten() {
    return forgotten.get();
  }

  void keep(String topic, String metrics) {
    List<StreamState> waiting =
        streams.current().stream().filter(stream -> stream.passed() < stream.next()).toList();
    earlier(topic)
        .forEach(
            (id, earlierBirth) -> {
              if (waiting.stream()
                  .allMatch(stream -> stream.passed() >= end(earlierBirth, stream.id()))) {
                drop(id);
              }
            });
    String before = current(topic);
    if (before.equals(metrics)) {
      return;
    }
    boolean isSafe = waiting.isEmpty() || keepEarlier(topic, before, waiting);
    if (!isSafe || metrics.isEmpty() || !put(topic, metrics)) {
      drop(topic);
      forgotten.addAndGet(metrics.isEmpty() ? 0 : 1);
    }
  }

  private boolean keepEarlier(String topic, String metrics, List<StreamState> waiting) {
    String ends =
        waiting.stream()
            .map(stream -> " " + stream.id() + "=" + stream.next())
            .collect(Collectors.joining("", "", " \n"));
    SortedMap<String, String> earlier = earlier(topic);
    return earlier.size() < EARLIER_MAX
        ? put(topic + "\n" + HexFormat.of().toHexDigits(progress.position()), ends + metrics)
        : put(earlier.lastKey(), ends);
  }

  private SortedMap<String, String> earlier(String topic) {
    return documents.all(COLLECTION).subMap(topic + "\n0", topic + "\ng");
  }

  /// @return 0 if nothing was waiting in that stream
  private static long end(String earlier, long stream) {
    String name = " " + stream + "=";
    int at = earlier.lastIndexOf(name, earlier.indexOf('\n'));
    return at < 0
        ? 0
        : Long.parseLong(earlier, at + name.length(), earlier.indexOf(' ', at + 1), 10);
  }

  private boolean put(String id, String content) {
    return !(documents.put(
            new Command.PutDocument(COLLECTION, id, false, content),
            progress.format() >= ClusterFormats.FOURTH ? SHARES : 1)
        instanceof Outcome.Refused);
  }

  private void drop(String id) {
    var unused = documents.drop(new Command.DropDocument(COLLECTION, id));
  }
}
