package io.relais.lab;

import io.relais.lab.Event.Kind;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;

/// Puts all events into a single order, writes them to a file, and passes them to the [Checker].
///
/// A client records a request before sending it, and a response after receiving it. So if a
/// response precedes a request in the history, it also did so in reality.
///
/// Owner: guarded by this object's lock, which also guards the checker.
final class History implements AutoCloseable {
  private final long startNanos = System.nanoTime();
  private final Checker checker = new Checker();
  private final BufferedWriter file;
  private boolean closed;

  History(Path path) throws IOException {
    file = Files.newBufferedWriter(path);
  }

  synchronized void record(String actor, Kind kind, int number, String text) {
    if (closed) {
      return; // the run is over, and its clients are shutting down
    }
    var event = new Event((System.nanoTime() - startNanos) / 1_000_000, actor, kind, number, text);
    try {
      file.write(event.line());
      file.newLine();
      if (actor.equals(Lab.NAME)) {
        file.flush();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("The history cannot be written", e);
    }
    checker.accept(event);
  }

  void note(String actor, String text) {
    record(actor, Kind.NOTE, 0, text);
  }

  synchronized <T> T query(Function<Checker, T> query) {
    return query.apply(checker);
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    file.close();
  }
}
