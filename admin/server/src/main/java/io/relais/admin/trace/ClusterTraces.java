package io.relais.admin.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Direction;
import io.relais.api.Items;
import io.relais.api.TimelineEntry;
import io.relais.api.Trace;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeRpc;
import io.relais.runtime.problem.ApiException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Combines the recordings of client activity that the nodes make with [Traces] into one trace for
/// the whole cluster.
///
/// Owner: any thread; the methods may block. Limits: a download buffers [#PIECE_BYTES] bytes and
/// one line per node.
public final class ClusterTraces {
  private static final int PIECE_BYTES = 512 << 10;

  private record Parts(List<Trace> all) {}

  private record Piece(String name, long from) {}

  private final Traces traces;
  private final NodeRpc rpc;
  private final NodeRpc.Question<Trace, Boolean> start;
  private final NodeRpc.Question<String, Boolean> stop;
  private final NodeRpc.Question<Boolean, Parts> parts;
  private final NodeRpc.Question<Piece, byte[]> read;

  public ClusterTraces(Traces traces, NodeRpc rpc) {
    this.traces = traces;
    this.rpc = rpc;
    start =
        rpc.define(
            "start-trace",
            Trace.class,
            Boolean.class,
            trace -> {
              traces.start(trace.on(rpc.self(), null));
              return true;
            });
    stop =
        rpc.define(
            "stop-trace",
            String.class,
            Boolean.class,
            name -> {
              traces.stop(name);
              return true;
            });
    parts =
        rpc.define("traces", Boolean.class, Parts.class, unused -> new Parts(traces.localParts()));
    read = rpc.define("read-trace", Piece.class, byte[].class, this::readLocally);
  }

  public Trace start(Trace trace) throws IOException {
    traces.start(trace);
    NodeAnswers<Boolean> others = start.askOthers(trace, NodeRpc.LONG_TIMEOUT);
    return trace.on(others.byNode().isEmpty() ? trace.node() : null, others.missing());
  }

  public void stop(String name) {
    traces.stop(name);
    var unused =
        // Ignore nodes that do not respond. Their part of the trace stays listed as running, so the
        // operator can see it.
        stop.askOthers(name, NodeRpc.LONG_TIMEOUT);
  }

  /// Returns all traces, sorted by name.
  ///
  /// @param node the node whose parts to include, or null to include the parts of all nodes
  public Items<Trace> list(@Nullable String node) {
    NodeAnswers<Parts> current =
        parts
            .askOthers(true, NodeRpc.SHORT_TIMEOUT)
            .with(rpc.self(), new Parts(traces.localParts()));
    List<Trace> all = new ArrayList<>();
    current.answers().forEach(nodeParts -> all.addAll(nodeParts.all));
    for (Trace part : traces.stored()) {
      if (!current.byNode().containsKey(nodeOf(part))) {
        all.add(ofUnreachableNode(part));
      }
    }
    Map<String, Trace> merged = new TreeMap<>();
    for (Trace part : all) {
      if (node == null || node.equals(nodeOf(part))) {
        merged.merge(part.name(), part, ClusterTraces::sum);
      }
    }
    return new Items<>(List.copyOf(merged.values()), null, current.missing());
  }

  public @Nullable Trace get(String name, @Nullable String node) {
    Items<Trace> all = list(node);
    return all.items().stream()
        .filter(trace -> trace.name().equals(name))
        .map(trace -> trace.on(trace.node(), all.missing()))
        .findFirst()
        .orElse(null);
  }

  private String nodeOf(Trace part) {
    return rpc.nameInCluster() == null
        ? rpc.self()
        : Objects.requireNonNullElse(part.node(), "unknown");
  }

  /// Returns an unreachable node's part of a trace, marked as finished if the trace's duration has
  /// passed. A dead node cannot report the end itself, so its part would otherwise appear to run
  /// forever.
  private static Trace ofUnreachableNode(Trace part) {
    Instant end = part.startedAt().plusSeconds(part.seconds());
    return part.endedAt() == null && end.isBefore(Instant.now())
        ? part.with(Traces.FINISHED, end, "node", 0, 0, 0)
        : part;
  }

  /// Merges the parts of a trace that two nodes recorded. The merged trace ends when the later part
  /// ends. If the part that ended first hit the size or disk limit, that limit is reported as the
  /// reason why the trace ended.
  private static Trace sum(Trace first, Trace second) {
    Trace last =
        first.endedAt() == null
                || second.endedAt() != null && first.endedAt().isAfter(second.endedAt())
            ? first
            : second;
    String earlierEndedBy = (last == first ? second : first).endedBy();
    boolean hitLimit =
        last.endedAt() != null && ("size".equals(earlierEndedBy) || "disk".equals(earlierEndedBy));
    Trace sum =
        last.with(
            last.state(),
            last.endedAt(),
            hitLimit ? earlierEndedBy : last.endedBy(),
            first.entries() + second.entries(),
            first.bytes() + second.bytes(),
            first.dropped() + second.dropped());
    return sum.on(null, null);
  }

  // ---- downloading

  /// The nodes that have a part of a trace.
  public List<String> nodesOf(String name) {
    return traces.stored().stream()
        .filter(part -> part.name().equals(name))
        .map(this::nodeOf)
        .toList();
  }

  /// Writes the packets and events that the given nodes recorded for a trace, in time order, one
  /// per line.
  public void write(
      String name, List<String> nodes, Function<TimelineEntry, String> line, OutputStream out)
      throws IOException {
    record Next(TimelineEntry entry, PartReader from) {}
    var heads = new PriorityQueue<Next>(Comparator.comparing(next -> next.entry.time()));
    Consumer<PartReader> advance =
        part -> {
          TimelineEntry entry = part.next();
          if (entry != null) {
            heads.add(new Next(entry, part));
          }
        };
    nodes.forEach(node -> advance.accept(new PartReader(name, node)));
    for (Next next; (next = heads.poll()) != null; ) {
      out.write((line.apply(next.entry) + "\n").getBytes(UTF_8));
      advance.accept(next.from);
    }
  }

  private byte[] readLocally(Piece piece) throws IOException {
    return traces.read(piece.name, piece.from, PIECE_BYTES);
  }

  /// Reads the recording of one node, piece by piece.
  private final class PartReader {
    private final String name;
    private final String node;
    private byte[] piece = {};
    private int at;
    private long fetched;
    private boolean isLastPiece;

    PartReader(String name, String node) {
      this.name = name;
      this.node = node;
    }

    /// Returns the next recorded packet or event. If the node's recording cannot be read, returns
    /// one final event that reports the failure.
    ///
    /// @return null at the end. A line that is still being written is omitted
    @Nullable TimelineEntry next() {
      var line = new ByteArrayOutputStream();
      while (true) {
        int from = at;
        while (at < piece.length && piece[at] != '\n') {
          at++;
        }
        line.write(piece, from, at - from);
        if (at < piece.length) {
          at++;
          return NodeRpc.reader().forType(TimelineEntry.class).readValue(line.toByteArray());
        }
        if (isLastPiece) {
          return null;
        }
        try {
          fetch();
        } catch (IOException | ApiException e) {
          isLastPiece = true;
          String text = "entries from node '%s' are missing: %s".formatted(node, e.getMessage());
          return new TimelineEntry(
              Instant.now(),
              "",
              null,
              "",
              Direction.NOTE,
              null,
              0,
              null,
              null,
              text,
              null,
              null,
              node);
        }
      }
    }

    private void fetch() throws IOException {
      var request = new Piece(name, fetched);
      piece = node.equals(rpc.self()) ? readLocally(request) : read.ask(node, request);
      at = 0;
      fetched += piece.length;
      isLastPiece = piece.length < PIECE_BYTES;
    }
  }
}
