package io.relais.telemetry.history;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;

/// Changes values that a [History] has stored. Each change also updates summaries and latest
/// values, and can be repeated after a failure.
///
/// Owner: any thread that may wait.
public interface Corrections {
  /// Changes nothing.
  Deletion.Extent preview(String measurement, Deletion deletion) throws IOException;

  void delete(String measurement, Deletion deletion) throws IOException;

  /// Writes a batch whose values replace the stored ones with the same series, time and field. A
  /// summary that has outlived such a value is deleted.
  void overwrite(Batch batch, Sink.Rejections rejections) throws IOException;
}
