package io.relais.features.telemetry.imports;

import io.relais.api.HistoryImport;
import io.relais.formats.SavedText;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Unreadable;
import io.relais.spi.Point;
import java.io.Closeable;
import java.io.IOException;

/// The points of an uploaded file. Any problem with the file's content causes a [QueryException].
interface PointSource extends Closeable {
  interface Taker {
    void take(Point point) throws IOException, InterruptedException, Unreadable;
  }

  /// Takes the points of a valid file.
  interface Sender {
    void take(Point point) throws IOException, InterruptedException;
  }

  /// Reads and validates the whole file, and reports how it was interpreted. Call this once, before
  /// [#read].
  ///
  /// @param check receives each point, and may reject it
  HistoryImport check(Taker check) throws IOException, InterruptedException;

  void read(Sender sender) throws IOException, InterruptedException;

  @Override
  default void close() throws IOException {}

  static QueryException refusal(String sentence) {
    return new QueryException(sentence + " Nothing was imported");
  }

  static QueryException refusal(SavedText.UndecodableTextException notText) {
    return refusal("The file " + notText.getMessage() + SavedText.ENCODING_ADVICE + ".");
  }
}
