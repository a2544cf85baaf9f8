package io.relais.node;

import io.relais.connectors.ServerUrl;
import io.relais.connectors.http.Requests;
import io.relais.connectors.message.Packing;
import io.relais.connectors.message.PointJson;
import io.relais.formats.SavedText;
import io.relais.formats.tls.ClientTls;
import io.relais.node.config.WebAddress;
import io.relais.runtime.Clock;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.toolkit.ConnectionKeys;
import io.relais.spi.toolkit.Endpoint;
import io.relais.spi.toolkit.HttpSender;
import io.relais.spi.toolkit.RecordFormat;
import io.relais.spi.toolkit.ServerAddress;
import io.relais.spi.toolkit.SinkRecord;
import io.relais.spi.toolkit.Toolkit;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Implements [Toolkit], which exposes parts of the broker's core to plugins.
public final class NodeToolkit implements Toolkit {
  @Override
  public HttpSender http(Endpoint endpoint) {
    return new Requests(endpoint);
  }

  @Override
  public @Nullable String httpUrlProblem(String url, boolean insecure) {
    return WebAddress.problem(url, insecure);
  }

  @Override
  public ServerAddress address(String url, String scheme, int port, int tlsPort) {
    return ServerUrl.parse(url, scheme, port, tlsPort);
  }

  @Override
  public SSLContext tls(ConnectionKeys keys) throws IOException {
    return new ClientTls(keys.ca(), keys.certificate(), keys.certificateKey()).context();
  }

  @Override
  public List<SinkRecord> records(Batch batch, RecordFormat format) {
    return List.copyOf(Packing.valueOf(format.name()).pack(batch));
  }

  @Override
  public String json(List<Point> points) {
    return PointJson.array(points);
  }

  @Override
  public String text(byte[] file) {
    try {
      return SavedText.strict(file);
    } catch (SavedText.UndecodableTextException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  @Override
  public InstantSource clock() {
    return Clock.SYSTEM;
  }
}
