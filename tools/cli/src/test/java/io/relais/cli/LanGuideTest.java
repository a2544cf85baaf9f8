package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.loader.Loaded;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class LanGuideTest {
  private static final InetAddress HOME = InetAddress.ofLiteral("192.168.1.20");

  @Test
  void the_url_depends_on_where_the_node_really_listens() {
    assertThat(urls("0.0.0.0", HOME)).isEqualTo("http://192.168.1.20:80/");
    assertThat(urls("10.0.0.2", HOME)).isEqualTo("http://10.0.0.2:80/");
    assertThat(urls("127.0.0.1", HOME))
        .contains("127.0.0.1:80", "'admin.bind' overrides --lan", "config unset admin.bind");
    assertThat(urls("0.0.0.0")).contains("127.0.0.1:80", "no IPv4 network");
  }

  @Test
  void the_hint_recommends_lan_only_where_that_option_has_an_effect() {
    Loaded defaults = load();
    Loaded moved = load("--listen", "127.0.0.1:1884");

    assertThat(hint(defaults, defaults))
        .contains("To let other devices connect, start with --lan.");
    assertThat(hint(moved, moved).orElseThrow()).contains("bind a listener to 0.0.0.0");
    assertThat(hint(defaults, moved).orElseThrow()).contains("bind a listener to 0.0.0.0");
    assertThat(hint(defaults, load("--listen", "0.0.0.0:1883"))).isEmpty();
  }

  private static Loaded load(String... options) {
    return CommandLine.populateCommand(new ConfigurationOptions(), options).load();
  }

  private static Optional<String> hint(Loaded atStart, Loaded running) {
    return LanGuide.hint(atStart, running.configuration().listeners());
  }

  private static String urls(String bind, InetAddress... localAddresses) {
    return LanGuide.urls(
        "http://", new InetSocketAddress(bind, 80), "/", List.of(localAddresses), "admin.bind");
  }
}
