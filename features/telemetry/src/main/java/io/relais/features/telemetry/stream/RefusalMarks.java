package io.relais.features.telemetry.stream;

import io.relais.cluster.Store;
import io.relais.connectors.aside.BlockingLane;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Records where a sink that stores its own offset has last refused a message. The sink commits
/// that offset before the message is set aside, so after a crash it would skip the message. A
/// [Follower] therefore ignores the sink's offset until it has passed the mark.
///
/// Owner: any thread. Limits: one document for each stream of the sink.
final class RefusalMarks {
  private static final String COLLECTION = "sink-refusals";

  private final String follower;
  private final Store store;
  private final BlockingLane lane;

  private RefusalMarks(String follower, Store store) {
    this.follower = follower;
    this.store = store;
    lane = new BlockingLane(store, store.lane(Runnable::run));
  }

  /// @return null if the sink does not implement [Sink#offset], and so needs no marks
  static @Nullable RefusalMarks of(Sink sink, String follower, Store store) {
    try {
      Class<?> owner =
          sink.getClass().getMethod("offset", String.class, long.class).getDeclaringClass();
      return owner == Sink.class ? null : new RefusalMarks(follower, store);
    } catch (NoSuchMethodException e) {
      throw new LinkageError("Sink has no method offset", e);
    }
  }

  /// Returns the end of the newest batch with a refusal, or 0.
  long below(long stream) {
    String stored = store.documents().get(COLLECTION, id(stream));
    return stored == null ? 0 : Long.parseLong(stored);
  }

  /// Returns when the mark is safely stored, so that the sink may commit.
  ///
  /// @throws UncheckedIOException if it cannot be stored. This ends the sink's write
  void mark(Batch batch) {
    if (batch.nextOffset() <= below(batch.stream())) {
      return;
    }
    try {
      lane.submit(
          new Command.PutDocument(
              COLLECTION, id(batch.stream()), false, Long.toString(batch.nextOffset())));
      dropMarksOfDeletedStreams();
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot record a refusal: " + e.getMessage(), e);
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("The sink is stopping"));
    }
  }

  private void dropMarksOfDeletedStreams() throws IOException, InterruptedException {
    for (String id : store.documents().all(COLLECTION).keySet()) {
      if (store.streams().withId(Long.parseLong(id.substring(0, id.indexOf('/')))) == null) {
        lane.submit(new Command.DropDocument(COLLECTION, id));
      }
    }
  }

  private String id(long stream) {
    return stream + "/" + follower;
  }
}
