package io.relais.connectors.message;

import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorThread;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/// Runs a [Source], and publishes its records through an [Inlet].
public record SourceConnector(String type, Source.Settings settings, Inlet inlet)
    implements Connector {
  @Override
  public String address() {
    return settings.address();
  }

  @Override
  public void run(ConnectorThread thread) throws IOException, InterruptedException {
    settings.open().run(new Context(thread, inlet));
  }

  private record Context(ConnectorThread thread, Inlet inlet) implements Source.Context {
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
      thread.onRejected(reason);
    }

    @Override
    public BitSet publish(List<SourceRecord> records) throws IOException, InterruptedException {
      return inlet.publish(records, thread);
    }
  }
}
