package io.relais.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.server.config.ConfigurationLoader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PortAdviceTest {
  private final IOException failure = new IOException("cannot bind", new BindException());

  @AutoClose
  private final ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());

  private final String address = "127.0.0.1:" + taken.getLocalPort();

  PortAdviceTest() throws IOException {}

  @Test
  void a_listener_blames_mosquitto_and_gets_an_option_with_another_port() {
    assertThat(advise(failure, false, false, "listeners.0.bind=" + address))
        .hasCause(failure)
        .hasMessageContaining("Port " + taken.getLocalPort() + " is in use")
        .hasMessageContaining("a running mosquitto")
        .hasMessageContaining("--set listeners.0.bind=127.0.0.1:")
        .hasMessageNotContaining(address);
  }

  @Test
  void an_embedded_broker_gets_a_builder_call_instead_of_an_option() {
    assertThat(advise(failure, true, false, "listeners.0.bind=" + address))
        .hasMessageContaining(".set(\"listeners.0.bind\", \"127.0.0.1:")
        .hasMessageNotContaining("--set");
  }

  @Test
  void the_port_of_the_api_counts_only_if_the_node_has_an_api() {
    String[] settings = {"listeners.0.bind=127.0.0.1:0", "admin.bind=" + address};

    assertThat(advise(failure, false, true, settings))
        .hasMessageContaining("--set admin.bind=127.0.0.1:")
        .hasMessageNotContaining("mosquitto");
    assertThat(advise(failure, false, false, settings)).isSameAs(failure);
  }

  @Test
  void a_failure_with_another_cause_gets_no_advice() {
    var diskFull = new IOException("No space left on device");

    assertThat(advise(diskFull, false, false, "listeners.0.bind=" + address)).isSameAs(diskFull);
  }

  private static IOException advise(
      IOException failure, boolean isEmbedded, boolean hasAdmin, String... settings) {
    // A file with one listener, so that no default port of this machine takes part.
    String yaml = "store: memory\nlisteners: [{bind: '127.0.0.1:0'}]\n";
    var sources =
        new ConfigurationLoader.Sources(
            null, Map.of(), List.of(), List.of(settings), false, yaml, isEmbedded);
    return PortAdvice.addTo(failure, ConfigurationLoader.load(sources), hasAdmin);
  }
}
