package io.relais.connectors.message;

import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorThread;
import io.relais.connectors.SourcePosition;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs a [Source], and publishes its records through a [SourcePublisher].
public record SourceConnector(String type, Source.Settings settings, SourcePublisher publisher)
    implements Connector {
  @Override
  public String address() {
    return settings.address();
  }

  @Override
  public Attempts open(ConnectorThread thread) {
    return () -> run(thread);
  }

  private void run(ConnectorThread thread) throws IOException, InterruptedException {
    var saved = new SourcePosition(thread.name(), address(), thread.broker().administration());
    try {
      settings.open().run(new Context(thread, publisher, saved));
    } finally {
      saved.await();
    }
  }

  private record Context(ConnectorThread thread, SourcePublisher publisher, SourcePosition saved)
      implements Source.Context {
    @Override
    public String name() {
      return thread.name();
    }

    @Override
    public boolean isActive() {
      return thread.isActive();
    }

    @Override
    public void onConnected() {
      thread.onConnected();
    }

    @Override
    public boolean hasConnected() {
      return thread.hasConnected();
    }

    @Override
    public int payloadBytesMax() {
      return thread.payloadBytesMax();
    }

    @Override
    public void onRejected(String reason) {
      thread.onLost(1, reason);
    }

    @Override
    public void onLost(long records, String reason) {
      thread.onLost(records, reason);
    }

    @Override
    public @Nullable String position() {
      return saved.get();
    }

    @Override
    public void savePosition(String position) throws IOException, InterruptedException {
      saved.save(position, null, 0);
    }

    @Override
    public void savePosition(String position, Instant reachedAt, long checksum)
        throws IOException, InterruptedException {
      saved.save(position, reachedAt, checksum);
    }

    @Override
    public long positionChecksum() {
      return saved.checksum();
    }

    @Override
    public @Nullable Instant positionReachedAt() {
      return saved.reachedAt();
    }

    @Override
    public BitSet publish(List<SourceRecord> records) throws IOException, InterruptedException {
      return publisher.publish(records, thread);
    }
  }
}
