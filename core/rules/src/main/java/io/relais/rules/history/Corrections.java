package io.relais.rules.history;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;

/// Changes values in the node's [History]. Each change also updates the precomputed aggregates
/// (summaries) and the latest value of each field, and can be retried after a failure.
///
/// Owner: any thread that may block.
public interface Corrections {
  /// Returns what [#delete] would remove, without changing anything.
  Deletion.Extent preview(String measurement, Deletion deletion) throws IOException;

  void delete(String measurement, Deletion deletion) throws IOException;

  /// Writes a batch of points whose values replace the stored values with the same series, time and
  /// field. If the stored value has expired and remains only as part of a 15-minute aggregate, the
  /// whole aggregate is deleted.
  void overwrite(Batch batch, Sink.Rejections rejections) throws IOException;
}
