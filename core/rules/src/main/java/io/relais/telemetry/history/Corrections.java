package io.relais.telemetry.history;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;

/// Changes values that a [History] has stored. Each change also updates the summaries and latest
/// values, and can be retried after a failure.
///
/// Owner: any thread that may block.
public interface Corrections {
  /// Returns what [#delete] would remove, without changing anything.
  Deletion.Extent preview(String measurement, Deletion deletion) throws IOException;

  void delete(String measurement, Deletion deletion) throws IOException;

  /// Writes a batch whose values replace the stored values with the same series, time and field. If
  /// a replaced value survives only in a summary, that summary is deleted.
  void overwrite(Batch batch, Sink.Rejections rejections) throws IOException;
}
