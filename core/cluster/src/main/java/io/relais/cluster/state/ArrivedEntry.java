package io.relais.cluster.state;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.log.ReplicatedLog.Position;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// An entry that the replicated log has delivered, and that is waiting to be applied to the store.
///
/// Owner: the applier. Any thread may read the final fields.
public final class ArrivedEntry {
  public final Position at;
  public final int size;
  private @Nullable ByteBuffer bytes;

  public ArrivedEntry(Position at, ByteBuffer bytes) {
    this.at = at;
    this.size = bytes.remaining();
    this.bytes = bytes;
  }

  /// Decodes the entry and releases its bytes, which the garbage collector can then free while the
  /// entry is applied. May be called only once.
  public LogEntry take() {
    ByteBuffer encoded = requireNonNull(bytes);
    bytes = null;
    if (encoded.hasArray() && encoded.arrayOffset() == 0 && encoded.array().length == size) {
      return LogEntry.read(encoded.array());
    }
    byte[] copy = new byte[size];
    encoded.get(copy);
    return LogEntry.read(copy);
  }
}
