package io.relais.node.extension;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Wraps a plugin's [Sink]. After a call throws an unchecked exception or times out, the sink is
/// closed and reopened, so it never receives two concurrent writes.
///
/// Owner: the thread that delivers data to this sink.
final class GuardedSink implements Sink {
  record Settings(Sink.Settings settings, PluginGuard guard, Duration limit)
      implements Sink.Settings {
    @Override
    public String address() {
      return guard.describe("address", settings::address);
    }

    @Override
    public Sink open() {
      return new GuardedSink(this);
    }

    @Override
    public String test() throws IOException, InterruptedException {
      return guard.await("test", limit, settings::test);
    }
  }

  private interface Call<T> {
    T on(Sink sink) throws Exception;
  }

  private final Settings of;
  private @Nullable Sink open;
  private boolean needsPoints = true;

  private GuardedSink(Settings of) {
    this.of = of;
  }

  private <T> T call(String operation, Call<T> call) throws IOException {
    try {
      if (open == null) {
        open = of.guard.await("open", of.limit, of.settings::open);
        needsPoints = of.guard.await("needsPoints", of.limit, open::needsPoints);
      }
      Sink sink = open;
      return of.guard.await(operation, of.limit, () -> call.on(sink));
    } catch (PluginGuard.PluginFailedException e) {
      close();
      throw e;
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The sink is stopping");
    }
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException {
    call(
        "write",
        sink -> {
          sink.write(batch, rejections);
          return true;
        });
  }

  /// Returns what the wrapped sink's `needsPoints` returned when the sink was opened. [#offset]
  /// opens the sink, and is always called before the first batch.
  @Override
  public boolean needsPoints() {
    return needsPoints;
  }

  @Override
  public long offset(String measurement, long stream) throws IOException {
    return call("offset", sink -> sink.offset(measurement, stream));
  }

  @Override
  public void maintain() throws IOException {
    call(
        "maintain",
        sink -> {
          sink.maintain();
          return true;
        });
  }

  @Override
  public void close() {
    if (open != null) {
      of.guard.close(open);
      open = null;
    }
  }
}
