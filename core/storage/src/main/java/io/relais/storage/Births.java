package io.relais.storage;

import static java.util.Objects.requireNonNullElse;

import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// The metric definitions from the birth messages of Sparkplug devices. A data message can be
/// interpreted only with the birth that preceded it. So if a new birth differs, the earlier birth
/// is kept for the stored messages that data rules have not processed yet.
///
/// Births are stored as strings in [Documents]. The ID of the current birth is its topic. The ID of
/// an earlier birth is the topic, a line break and a number. The content of an earlier birth begins
/// with a line that says where each stream (a data rule's message log) ended when the birth was
/// replaced.
///
/// Owner: the applier. Any thread may call the public methods. Limits: [#SHARES] times the usual
/// memory limit of a document collection, and [#EARLIER_MAX] earlier births per topic. Beyond these
/// limits, a birth becomes unknown; a wrong birth is never returned.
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

  /// @return the metric definitions from the latest Sparkplug birth message on the topic, or an
  ///   empty string if they are unknown
  public String current(String topic) {
    return requireNonNullElse(documents.get(COLLECTION, topic), "");
  }

  /// Returns the metric definitions from the Sparkplug birth message that was current when a stored
  /// message arrived. `stream` and `offset` locate that message in a data rule's message log.
  public String at(String topic, long stream, long offset) {
    // Read the current Sparkplug birth before the earlier ones. The applier writes
    // them in the opposite order, so a birth that is being replaced is not missed.
    String current = current(topic);
    for (String earlierBirth : earlier(topic).values()) {
      if (offset < end(earlierBirth, stream)) {
        return earlierBirth.substring(earlierBirth.indexOf('\n') + 1);
      }
    }
    return current;
  }

  /// The number of Sparkplug birth messages whose metric definitions could not be stored for lack
  /// of space since the node started.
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

  /// @return the offset that a data rule's message log (`stream`) had reached when this Sparkplug
  ///   birth was replaced, or 0 if that log had no unprocessed messages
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
