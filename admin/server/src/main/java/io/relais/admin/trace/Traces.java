package io.relais.admin.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Json;
import io.relais.api.Trace;
import io.relais.broker.access.AddressRange;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.broker.trace.TimelineEntry;
import io.relais.broker.trace.Watch;
import io.relais.runtime.Threads;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records client activity. Each trace consists of a file of JSON lines and a metadata record in
/// the store. The files are in the `traces` folder of the data directory, and only their owner can
/// read them. With `store: memory`, traces are kept on the heap.
///
/// In a cluster, each node records its own part of a trace, with its own file and metadata record.
/// [ClusterTraces] combines the parts.
///
/// Owner: guarded by this object's lock. Each running trace has a virtual thread that writes its
/// file. Limits: [#KEPT_MAX] traces, of which [#RUNNING_MAX] can run at a time, with up to
/// [#BYTES_MAX] bytes each. Finished traces are deleted after [#RETENTION].
public final class Traces implements AutoCloseable {
  static final int KEPT_MAX = 20;
  static final int RUNNING_MAX = 5;
  static final long BYTES_MAX = 256L << 20;
  static final long HEAP_BYTES_MAX = 1 << 20;
  static final Duration RETENTION = Duration.ofDays(7);
  public static final String RUNNING = "running";

  private static final Logger LOG = LoggerFactory.getLogger(Traces.class);
  static final String FINISHED = "finished";
  private static final String SUFFIX = ".jsonl";
  private static final Pattern DEVICE_NAME =
      Pattern.compile("(?i)(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?");
  private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int BUFFER_BYTES = 64 * 1024;

  /// A running trace.
  ///
  /// Owner: the recording's thread. Other threads may read the volatile fields.
  private final class Recording implements Runnable {
    final Trace trace;
    final Watch watch;
    final WaitingEntries waiting = new WaitingEntries();
    final OutputStream out;
    final long endsNanos;
    final Thread thread;
    volatile long entries;
    volatile long bytes;
    volatile @Nullable String stopReason;

    Recording(Trace trace, OutputStream out) {
      this.trace = trace;
      this.out = out;
      this.endsNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(trace.seconds());
      String range = trace.address();
      this.watch =
          new Watch(
              trace.clientId(),
              trace.username(),
              range == null ? null : AddressRange.parse(range),
              trace.topic(),
              trace.payloadBytes(),
              waiting);
      this.thread = Threads.light().name("relais-trace-" + trace.name()).unstarted(this);
    }

    @Override
    public void run() {
      String endedBy = "disk";
      try (out) {
        endedBy = write();
      } catch (IOException | InterruptedException e) {
        LOG.warn("Cannot write the trace '{}': {}", trace.name(), e.toString());
      } finally {
        finish(this, endedBy);
      }
    }

    private String write() throws IOException, InterruptedException {
      for (long left; (left = endsNanos - System.nanoTime()) > 0; ) {
        String reason = stopReason;
        if (reason != null) {
          return reason;
        }
        if (broker.store().isDiskFull()) {
          return "disk";
        }
        TimelineEntry entry = waiting.next(Math.min(left, POLL_INTERVAL_NANOS));
        if (entry == null) {
          continue;
        }
        byte[] line =
            (Json.MAPPER.writeValueAsString(
                        WaitingEntries.toApi(
                            entry, trace.payloadBytes(), broker.store().isShared() ? node() : null))
                    + "\n")
                .getBytes(UTF_8);
        if (bytes + line.length > trace.maxBytes()) {
          return "size";
        }
        out.write(line);
        count(line.length);
        if (waiting.isEmpty()) {
          out.flush();
        }
      }
      return "time";
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the recording's thread writes these fields
    private void count(int more) {
      entries++;
      bytes += more;
    }

    void stop(String reason) {
      stopReason = reason;
      try {
        thread.join(Duration.ofSeconds(5));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    Trace now(String state, @Nullable Instant endedAt, @Nullable String endedBy) {
      return trace.with(state, endedAt, endedBy, entries, bytes, waiting.dropped());
    }
  }

  private final Administration broker;
  private final DocumentCollection<Trace> documents;
  private final @Nullable Path folder;
  private final Map<String, Recording> running = new ConcurrentHashMap<>();
  private final Map<String, ByteArrayOutputStream> onHeap = new ConcurrentHashMap<>();

  /// @param data the data directory, or null if nothing is stored on disk
  public Traces(Administration broker, @Nullable Path data) {
    this.broker = broker;
    this.documents = new DocumentCollection<>(broker, "traces", Trace.class);
    this.folder = data == null ? null : data.resolve("traces");
    restore();
    broker.documentChanges().follow("traces", this::removeOrphanedRecordings);
  }

  public String node() {
    return broker.store().node();
  }

  private boolean isLocal(Trace trace) {
    return !broker.store().isShared() || node().equals(trace.node());
  }

  /// Returns the ID under which the store keeps the metadata of this node's part of a trace. In a
  /// cluster, the ID is `name@node`. It is just `name` on a single node, and for a trace that was
  /// recorded before the node joined a cluster.
  private String id(String name) {
    Trace plain = documents.get(name);
    return !broker.store().isShared() || plain != null && isLocal(plain)
        ? name
        : name + "@" + node();
  }

  /// Cleans up this node's traces at startup. Ends the traces that were running when the node
  /// stopped. Each trace needs both a file and a metadata record in the store, so if one of them is
  /// missing, the other is deleted.
  private void restore() {
    for (String id : List.copyOf(documents.ids())) {
      Trace trace = documents.get(id);
      if (trace == null || !isLocal(trace)) {
        continue;
      }
      Path file = file(trace.name());
      if (file == null || !Files.exists(file)) {
        documents.drop(id);
      } else if (trace.state().equals(RUNNING)) {
        documents.put(id, ended(trace, file));
      }
    }
    removeOrphanedRecordings();
  }

  /// Stops and deletes recordings whose traces were removed, possibly through another node.
  private synchronized void removeOrphanedRecordings() {
    for (String name : running.keySet()) {
      if (!documents.ids().contains(id(name))) {
        end(name, "removed");
      }
    }
    onHeap.keySet().removeIf(name -> !documents.ids().contains(id(name)));
    Path directory = folder;
    if (directory == null || !Files.isDirectory(directory)) {
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        String name =
            String.valueOf(file.getFileName())
                .replaceFirst("^~", "")
                .replaceFirst(Pattern.quote(SUFFIX) + "$", "");
        if (!documents.ids().contains(id(name))) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      LOG.warn("Cannot remove old traces in {}: {}", directory, e.toString());
    }
  }

  private static Trace ended(Trace trace, Path file) {
    try (Stream<String> lines = Files.lines(file)) {
      return trace.with(
          FINISHED,
          Files.getLastModifiedTime(file).toInstant(),
          "node",
          lines.count(),
          Files.size(file),
          trace.dropped());
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Cannot read the trace {}: {}", file, e.toString());
      return trace.with(FINISHED, trace.startedAt(), "node", 0, 0, trace.dropped());
    }
  }

  private @Nullable Path file(String name) {
    return folder == null ? null : fileIn(folder, name);
  }

  /// Adds a prefix to a name that Windows reserves for a device, such as `con` or `aux.1`. An
  /// earlier version may have written the file without the prefix.
  private static Path fileIn(Path directory, String name) {
    Path plain = directory.resolve(name + SUFFIX);
    boolean keepsName =
        !DEVICE_NAME.matcher(name).matches()
            || (PrivateFiles.isPosix(plain) && Files.exists(plain));
    return keepsName ? plain : directory.resolve("~" + name + SUFFIX);
  }

  /// The maximum size of a trace.
  public long bytesMax() {
    return folder == null ? HEAP_BYTES_MAX : BYTES_MAX;
  }

  synchronized void start(Trace trace) throws IOException {
    String name = trace.name();
    removeOrphanedRecordings();
    List<Trace> others =
        stored().stream()
            .filter(
                part ->
                    !part.name().equals(name)
                        || isLocal(part)
                        || !part.startedAt().equals(trace.startedAt()))
            .toList();
    if (others.stream().anyMatch(part -> part.name().equals(name))) {
      throw ApiException.conflict("The trace '" + name + "' already exists");
    }
    if (running.size() >= RUNNING_MAX) {
      throw ApiException.conflict(RUNNING_MAX + " traces are running; stop one first, or wait");
    }
    if (others.stream().map(Trace::name).distinct().count() >= KEPT_MAX) {
      throw ApiException.conflict(KEPT_MAX + " traces are stored; delete one first");
    }
    var recording = new Recording(trace, open(name));
    try {
      if (!documents.create(id(name), trace)) {
        throw ApiException.conflict("The trace '" + name + "' already exists");
      }
    } catch (RuntimeException e) {
      forget(name, recording.out);
      throw e;
    }
    running.put(name, recording);
    recording.thread.start();
    var unused = BrokerAnswers.await(broker.history().watch(recording.watch));
  }

  /// Deletes the recording of a trace that could not be started.
  private void forget(String name, OutputStream out) throws IOException {
    out.close();
    onHeap.remove(name);
    Path file = file(name);
    if (file != null) {
      Files.deleteIfExists(file);
    }
  }

  private OutputStream open(String name) {
    Path directory = folder;
    if (directory == null) {
      var memory = new ByteArrayOutputStream();
      onHeap.put(name, memory);
      return memory;
    }
    Path path = fileIn(directory, name);
    try {
      PrivateFiles.createFolder(directory);
      FileChannel file =
          PrivateFiles.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      return new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
    } catch (IOException e) {
      throw Files.exists(path) // happens on Windows and macOS, where file names ignore case
          ? ApiException.conflict(
              "The file of the trace '%s' already exists, probably for a trace whose name differs only in case; choose another name"
                  .formatted(name))
          : ApiException.unavailable("Cannot create the file of the trace '" + name + "': " + e);
    }
  }

  private void finish(Recording recording, String endedBy) {
    var unused = broker.history().unwatch(recording.watch);
    String name = recording.trace.name();
    if (!endedBy.equals("removed") && documents.ids().contains(id(name))) {
      try {
        documents.put(
            id(name),
            recording.now(FINISHED, Instant.now().truncatedTo(ChronoUnit.MILLIS), endedBy));
      } catch (ApiException e) {
        LOG.debug("The end of the trace '{}' was not recorded: {}", name, e.getMessage());
      }
    }
    running.remove(name, recording);
  }

  /// Returns the stored metadata of all traces, with one element for each node that records a part
  /// of a trace.
  List<Trace> stored() {
    return documents.ids().stream().map(documents::get).filter(Objects::nonNull).toList();
  }

  /// Returns the metadata of the traces that this node records or has recorded, with up-to-date
  /// counts.
  List<Trace> localParts() {
    return stored().stream()
        .filter(this::isLocal)
        .map(part -> get(part.name()))
        .filter(Objects::nonNull)
        .toList();
  }

  private @Nullable Trace get(String name) {
    Recording recording = running.get(name);
    return recording == null ? documents.get(id(name)) : recording.now(RUNNING, null, null);
  }

  /// Returns a range of bytes from the JSON lines that this node has recorded, or an empty array at
  /// the end.
  byte[] read(String name, long from, int maxBytes) throws IOException {
    Trace trace = get(name);
    if (trace == null) {
      return new byte[0];
    }
    Path file = file(trace.name());
    ByteArrayOutputStream memory = onHeap.getOrDefault(name, new ByteArrayOutputStream());
    try (InputStream in =
        file == null
            ? new ByteArrayInputStream(memory.toByteArray())
            : Files.newInputStream(file)) {
      in.skipNBytes(from);
      return in.readNBytes(maxBytes);
    }
  }

  /// Stops this node's part of a trace if it is running, and keeps the recording.
  synchronized void stop(String name) {
    end(name, "stopped");
  }

  private void end(String name, String reason) {
    Recording recording = running.get(name);
    if (recording != null) {
      recording.stop(reason);
    }
  }

  /// Stops and deletes a trace on all nodes. This method deletes the trace's metadata from the
  /// store, and each other node deletes its own recording when it notices that the metadata is
  /// gone.
  public synchronized void remove(String name) {
    end(name, "removed");
    documents.dropAll(
        documents.ids().stream()
            .filter(id -> id.equals(name) || id.startsWith(name + "@"))
            .toList());
    removeOrphanedRecordings();
  }

  /// Deletes old traces.
  public void sweep(Instant now) {
    Map<String, Boolean> old = new TreeMap<>();
    for (Trace part : stored()) {
      Instant ended =
          Objects.requireNonNullElse(part.endedAt(), part.startedAt().plusSeconds(part.seconds()));
      old.merge(part.name(), ended.plus(RETENTION).isBefore(now), Boolean::logicalAnd);
    }
    old.forEach(
        (name, isOld) -> {
          if (isOld && broker.store().hasQuorum()) {
            remove(name);
          }
        });
  }

  @Override
  public void close() {
    running.values().forEach(recording -> recording.stop("node"));
  }
}
