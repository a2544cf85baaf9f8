package io.relais.rules.history;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Queries the node's [History]. A query that is invalid or takes too long throws [QueryException].
///
/// Owner: any thread that may block.
public interface Queries {
  /// The file of an export. Closing the export deletes the file, and lets the next export begin.
  interface Export extends Closeable {
    Path file();

    /// Says what the file lacks, or returns null.
    default @Nullable String warning() {
      return null;
    }
  }

  /// The uploaded file of an import. Only one upload or export can be open at a time.
  interface Upload extends Export {
    /// Whether the file was uploaded as Parquet, and has been converted to one JSON object per
    /// line.
    boolean isJson();
  }

  /// Returns the measurements, sorted by name, ignoring case.
  List<Measurement> measurements() throws IOException;

  /// Like [Series#latest], but also reads the long strings and large integers of which memory has
  /// only an approximation.
  ///
  /// @param series series of one measurement, as [#measurements] returns them
  /// @return the values of each series. Null if the long strings exceed `charsMax` characters
  default @Nullable List<List<Series.Exact>> exactLatest(
      Measurement measurement, List<Series> series, long charsMax) throws IOException {
    return series.stream()
        .map(member -> member.latest().stream().map(Series.Exact::of).toList())
        .toList();
  }

  Curves curves(Query query) throws IOException;

  Rows sql(String sql) throws IOException;

  /// @param hasLocalTimes whether CSV has times like `2027-01-31 13:00:00.000` in the query's time
  ///   zone
  /// @param label the name of the value column, or null for the name of the field
  Export export(Query query, ExportFormat format, boolean hasLocalTimes, @Nullable String label)
      throws IOException;

  Export export(String sql, ExportFormat format) throws IOException;

  /// Exports the points of a database (a data rule that InfluxDB clients write to) as line
  /// protocol.
  ///
  /// @param belowMillis the end of the time range, exclusive
  default Export exportLines(
      String database, TagFilter tags, long fromMillis, long belowMillis, boolean isCompressed)
      throws IOException {
    throw new QueryException("This history cannot export line protocol");
  }

  Upload receive(InputStream file) throws IOException;

  /// Saves an uploaded file for an import, like [#receive]. Unlike that method, it limits the size
  /// only by the free disk space, and does not convert a Parquet file to JSON.
  default Upload receiveLarge(InputStream file) throws IOException {
    return receive(file);
  }

  /// Deletes the matching series with all their points.
  ///
  /// @return the number of deleted series
  int delete(String measurement, TagFilter tags) throws IOException;
}
