package io.relais.plugins.history.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.Failures;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.file.HistoryFile;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.write.Catalog;
import io.relais.plugins.history.write.Deleter;
import io.relais.plugins.history.write.MeasurementWriter;
import io.relais.rules.history.Column;
import io.relais.rules.history.Curves;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.ExportFormat;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Queries;
import io.relais.rules.history.Query;
import io.relais.rules.history.QueryException;
import io.relais.rules.history.Rows;
import io.relais.rules.history.Series;
import io.relais.rules.history.Snapshot;
import io.relais.rules.history.TagFilter;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Runs user queries against the history. It uses its own platform threads, because a virtual
/// thread in native code would block other API requests.
///
/// Owner: any thread; calls may block. Limits: at most [#THREADS] queries and one SQL statement run
/// at a time, and up to [#WAITING_MAX] are queued. Only one export or import runs at a time, and an
/// export has at most [#EXPORT_BYTES_MAX] bytes.
public final class DuckQueries implements Queries {
  private static final int THREADS = 2;
  private static final int WAITING_MAX = 64;
  private static final long EXPORT_BYTES_MAX = 4L << 30;

  private static final long IMPORT_BYTES_MAX = 256 << 20;

  /// An export may take this many times as long as a query.
  private static final int EXPORT_TIMEOUT_FACTOR = 12;

  private interface Work<T> {
    T run(Catalog catalog, Database database) throws SQLException;
  }

  private interface Filling {
    void fill(ExportFile file) throws IOException;
  }

  private final class ExportFile implements Upload {
    private boolean isJson;
    private @Nullable String warning;

    @Override
    public @Nullable String warning() {
      return warning;
    }

    @Override
    public boolean isJson() {
      return isJson;
    }

    @Override
    public Path file() {
      return file.exports.resolve("export");
    }

    @Override
    public void close() throws IOException {
      try {
        DataDirectory.delete(file.exports);
      } finally {
        exporting.release();
      }
    }
  }

  private final HistoryFile file;
  private final Supplier<Duration> timeout;
  private final LongSupplier spareBytes;
  private final LongSupplier nowMillis;
  private final Predicate<String> hasOwnTimes;
  private final Semaphore exporting = new Semaphore(1);
  private final ExecutorService threads = pool(THREADS);
  // separate, so that user SQL cannot block chart queries
  private final ExecutorService sqlThread = pool(1);

  public DuckQueries(
      HistoryFile file,
      Supplier<Duration> timeout,
      LongSupplier spareBytes,
      LongSupplier nowMillis,
      Predicate<String> hasOwnTimes) {
    this.hasOwnTimes = hasOwnTimes;
    this.nowMillis = nowMillis;
    this.file = file;
    this.timeout = timeout;
    this.spareBytes = spareBytes;
  }

  private static ExecutorService pool(int size) {
    // Use a large stack: DuckDB processes statements recursively, and a native stack overflow kills
    // the process.
    var factory =
        Thread.ofPlatform().daemon().stackSize(64 << 20).name("relais-query-", 0).factory();
    return new ThreadPoolExecutor(
        size, size, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), factory);
  }

  @Override
  public List<Measurement> measurements() throws IOException {
    Catalog open = file.current();
    if (open != null) {
      return List.copyOf(open.measurements());
    }
    return file.exists()
        ? read((catalog, unused) -> List.<Measurement>copyOf(catalog.measurements()))
        : List.of();
  }

  @Override
  public @Nullable List<List<Series.Exact>> exactLatest(
      Measurement measurement, List<Series> series, long charsMax) throws IOException {
    var latest = new ExactLatest((StoredMeasurement) measurement, series, charsMax);
    return latest.isEmpty() || read((unused, database) -> latest.read(database))
        ? latest.found()
        : null;
  }

  @Override
  public Curves curves(Query query) throws IOException {
    if (!file.exists()) {
      return Curves.NONE;
    }
    return read(
        (catalog, database) -> {
          MeasurementWriter found = catalog.find(query.measurement());
          return found == null
              ? Curves.NONE
              : new QueryPlan(database, found.measurement, query, nowMillis.getAsLong())
                  .curves(hasOwnTimes.test(query.measurement()));
        });
  }

  @Override
  public Rows sql(String sql) throws IOException {
    return read(
        sqlThread,
        (catalog, database) -> UserSql.run(catalog, database, sql),
        timeout.get(),
        () -> null);
  }

  @Override
  public Export export(
      Query query, ExportFormat format, boolean hasLocalTimes, @Nullable String label)
      throws IOException {
    CsvLines.TimeFormat times =
        hasLocalTimes ? column -> LocalTimes.sql(query, column.place()) : UserSql.Described::value;
    return copy(
        threads,
        (catalog, database) -> {
          MeasurementWriter found = catalog.find(query.measurement());
          if (found == null) {
            throw new QueryException(
                "The history has no measurement '" + query.measurement() + "'");
          }
          return new QueryPlan(database, found.measurement, query, nowMillis.getAsLong())
              .table(label);
        },
        format,
        times,
        query.measurement(),
        label);
  }

  @Override
  public Export export(String sql, ExportFormat format) throws IOException {
    return copy(
        sqlThread,
        (catalog, database) -> UserSql.checked(catalog, database, sql),
        format,
        UserSql.Described::value,
        null,
        null);
  }

  @Override
  public Export exportLines(
      String name, TagFilter tags, long fromMillis, long belowMillis, boolean isCompressed)
      throws IOException {
    requireHistory();
    var range = new TimeRange(fromMillis, belowMillis);
    return filled(
        export -> {
          try (OutputStream bytes = Files.newOutputStream(export.file());
              var text =
                  new OutputStreamWriter(
                      isCompressed ? new GZIPOutputStream(bytes, 64 << 10) : bytes, UTF_8)) {
            text.write(LineExport.header(name));
            writeWithinLimits(
                threads,
                (catalog, database) -> {
                  MeasurementWriter found = catalog.find(name);
                  if (found != null) {
                    var lines = new LineExport(database, found.measurement, tags, range);
                    export.warning = lines.warning().orElse(null);
                    lines.writeTo(text);
                  }
                  return true;
                },
                export.file());
          }
        });
  }

  private Export copy(
      ExecutorService executor,
      Work<String> select,
      ExportFormat format,
      CsvLines.TimeFormat times,
      @Nullable String measurement,
      @Nullable String label)
      throws IOException {
    requireHistory();
    Work<String> rows =
        format == ExportFormat.PARQUET
            ? select
            : (catalog, database) ->
                CsvLines.of(
                    database,
                    select.run(catalog, database),
                    format == ExportFormat.CSV,
                    times,
                    labels(catalog, measurement, Column.Kind.TAG),
                    label != null
                        ? Set.of(label)
                        : measurement == null
                            ? Set.of()
                            : labels(catalog, measurement, Column.Kind.NUMBER));
    String options = format.options + (format == ExportFormat.PARQUET ? "" : CsvLines.OPTIONS);
    return filled(export -> write(executor, rows, options, export.file()));
  }

  /// @param measurement null for all measurements
  private static Set<String> labels(
      Catalog catalog, @Nullable String measurement, Column.Kind kind) {
    return catalog.measurements().stream()
        .filter(candidate -> measurement == null || candidate.name().equalsIgnoreCase(measurement))
        .flatMap(candidate -> candidate.columns().stream())
        .filter(column -> column.kind() == kind)
        .map(Column::label)
        .collect(Collectors.toSet());
  }

  @Override
  public Upload receive(InputStream from) throws IOException {
    // creates the database if it does not exist yet
    await(threads, file::catalog, () -> null, () -> {});
    return filled(
        upload -> {
          byte[] start = from.readNBytes(4);
          upload.isJson = Arrays.equals(start, "PAR1".getBytes(UTF_8));
          Path saved = upload.isJson ? file.exports.resolve("upload") : upload.file();
          save(start, from, saved, IMPORT_BYTES_MAX);
          if (upload.isJson) {
            write(
                sqlThread,
                (unused, unused2) -> "FROM read_parquet(" + Database.text(saved.toString()) + ")",
                "FORMAT json",
                upload.file());
          }
        });
  }

  @Override
  public Upload receiveLarge(InputStream from) throws IOException {
    // creates the database if it does not exist yet
    await(threads, file::catalog, () -> null, () -> {});
    return filled(upload -> save(from.readNBytes(1), from, upload.file(), Long.MAX_VALUE));
  }

  /// @param start the bytes that have already been read from the upload
  private void save(byte[] start, InputStream rest, Path target, long limit) throws IOException {
    long bytesMax = Math.min(limit, spareBytes.getAsLong() / 4);
    try (OutputStream to = Files.newOutputStream(target)) {
      long bytes = 0;
      for (byte[] part = start; part.length > 0; part = rest.readNBytes(64 << 10)) {
        bytes += part.length;
        if (bytes > bytesMax) {
          throw new QueryException(
              "The file is larger than %d MiB%s; split it"
                  .formatted(
                      bytesMax >> 20,
                      bytesMax < limit
                          ? ", which is a quarter of the node's free disk space"
                          : ""));
        }
        to.write(part);
      }
    }
  }

  private void write(ExecutorService executor, Work<String> select, String options, Path to)
      throws IOException {
    writeWithinLimits(
        executor,
        (catalog, database) -> {
          database.run(
              "COPY (%s) TO %s (%s, USE_TMP_FILE false)"
                  .formatted(select.run(catalog, database), Database.text(to.toString()), options));
          return true;
        },
        to);
  }

  private void writeWithinLimits(ExecutorService executor, Work<Boolean> work, Path to)
      throws IOException {
    long bytesMax = Math.min(EXPORT_BYTES_MAX, spareBytes.getAsLong() / 2);
    read(
        executor,
        work,
        timeout.get().multipliedBy(EXPORT_TIMEOUT_FACTOR),
        () ->
            to.toFile().length() > bytesMax
                ? "The export is larger than " + (bytesMax >> 20) + " MiB; choose a shorter range"
                : null);
  }

  private ExportFile filled(Filling filling) throws IOException {
    try {
      if (!exporting.tryAcquire(timeout.get().toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IOException("Another export or import is running; try again later");
      }
    } catch (InterruptedException e) {
      throw stopping(e);
    }
    var export = new ExportFile();
    try {
      DataDirectory.delete(file.exports); // remove files left by a killed process
      PrivateFiles.createFolder(file.exports);
      filling.fill(export);
      return export;
    } catch (IOException | RuntimeException e) {
      export.close();
      throw e;
    }
  }

  @Override
  public int delete(String measurement, TagFilter tags) throws IOException {
    if (!file.exists()) {
      return 0;
    }
    return change(
        catalog -> {
          MeasurementWriter found = catalog.find(measurement);
          return found == null ? 0 : new Deleter(catalog.database, found).deleteSeries(tags);
        });
  }

  /// Runs a write. If the caller is a virtual thread, the write runs on a platform thread instead.
  public <T> T change(HistoryFile.Writing<T> work) throws IOException {
    return Thread.currentThread().isVirtual()
        ? await(threads, () -> file.write(work), () -> null, () -> {})
        : file.write(work);
  }

  public Deletion.Extent preview(String measurement, Deletion deletion) throws IOException {
    var nothing = new Deletion.Extent(0, 0, deletion.fromMillis(), deletion.belowMillis());
    if (!file.exists()) {
      return nothing;
    }
    return read(
        (catalog, database) -> {
          MeasurementWriter found = catalog.find(measurement);
          return found == null ? nothing : new Deleter(database, found).preview(deletion);
        });
  }

  public <T> T inSnapshot(Predicate<String> isDatabase, Function<Snapshot, T> query)
      throws IOException {
    return read((catalog, database) -> DuckSnapshot.read(catalog, database, isDatabase, query));
  }

  private void requireHistory() {
    if (!file.exists()) {
      throw new QueryException("There is no history yet; add a data rule first");
    }
  }

  private <T> T read(Work<T> work) throws IOException {
    return read(threads, work, timeout.get(), () -> null);
  }

  /// @param excess returns an error message if the work has exceeded a limit other than the
  ///   timeout, and otherwise null
  private <T> T read(
      ExecutorService executor, Work<T> work, Duration limit, Supplier<@Nullable String> excess)
      throws IOException {
    requireHistory();
    record Running(Database database, long sinceNanos) {}
    var running = new AtomicReference<@Nullable Running>();

    return await(
        executor,
        () -> {
          Catalog catalog = file.catalog();
          return file.read(
              database -> {
                running.set(new Running(database, System.nanoTime()));
                return work.run(catalog, database);
              });
        },
        () -> {
          Running now = running.get();
          return now != null && System.nanoTime() - now.sinceNanos > limit.toNanos()
              ? "The query took more than "
                  + limit.toMillis()
                  + " ms (telemetry.history.query-timeout); choose a shorter range or fewer series"
              : excess.get();
        },
        () -> Optional.ofNullable(running.get()).ifPresent(now -> now.database.cancel()));
  }

  /// Runs a task and waits for its result. Once the task exceeds a limit, it is cancelled
  /// repeatedly until it ends.
  private <T> T await(
      ExecutorService executor,
      Callable<T> task,
      Supplier<@Nullable String> excess,
      Runnable cancel)
      throws IOException {
    String exceeded = null;
    try {
      var taken = new AtomicBoolean();
      long busyNanos = System.nanoTime() + 3 * timeout.get().toNanos();
      Future<T> future =
          executor.submit(
              () -> {
                if (taken.getAndSet(true)) {
                  throw busy();
                }
                return task.call();
              });
      while (true) {
        try {
          T found = future.get(20, TimeUnit.MILLISECONDS);
          if (exceeded != null) {
            // the result may be incomplete after the cancellation
            throw new QueryException(exceeded);
          }
          return found;
        } catch (TimeoutException unused) {
          if (System.nanoTime() - busyNanos > 0 && !taken.getAndSet(true)) {
            throw busy();
          }
          exceeded = exceeded == null ? excess.get() : exceeded;
          if (exceeded != null) {
            cancel.run();
          }
        }
      }
    } catch (RejectedExecutionException unused) {
      throw busy();
    } catch (InterruptedException e) {
      cancel.run();
      throw stopping(e);
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case SQLException failure when Failures.isUnreadableBlock(Database.problem(failure)) ->
            throw new IOException(Database.problem(failure), failure);
        case SQLException failure ->
            throw new QueryException(exceeded == null ? describe(failure) : exceeded);
        case QueryException failure -> throw failure;
        case IOException failure -> throw failure;
        case UncheckedIOException failure -> throw new IOException(failure.getMessage(), failure);
        case null, default -> throw new IllegalStateException("A query of the history failed", e);
      }
    }
  }

  private static String describe(SQLException failure) {
    String problem = Database.problem(failure);
    return problem.startsWith("Out of Memory")
        ? problem + ": " + DuckSnapshot.OUT_OF_MEMORY
        : problem;
  }

  private static IOException busy() {
    return new IOException("Too many queries are waiting; try again later");
  }

  private static IOException stopping(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IOException("The node is stopping", e);
  }

  public void close() {
    threads.shutdown();
    sqlThread.shutdown();
  }
}
