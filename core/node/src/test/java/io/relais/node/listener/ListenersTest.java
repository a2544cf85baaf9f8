package io.relais.node.listener;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.Broker;
import io.relais.broker.access.Authentication;
import io.relais.broker.access.Policy;
import io.relais.broker.settings.NodeSettings;
import io.relais.broker.settings.SharedPolicy;
import io.relais.broker.settings.TracesConfiguration;
import io.relais.broker.tenant.Tenancy;
import io.relais.cluster.Store;
import io.relais.node.config.Configuration;
import io.relais.node.extension.Plugins;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.settings.Settings;
import io.relais.node.settings.TenancySettings;
import io.relais.runtime.Clock;
import io.relais.storage.StoreLimits;
import io.relais.storage.table.HeapTables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListenersTest {
  private static final String FIRST = "{name: first, bind: '127.0.0.1:0'}";
  private static final String SECOND = "{name: second, bind: '127.0.0.1:0', transport: websocket}";

  private final Configuration both = configuration("listeners: [" + FIRST + ", " + SECOND + "]");
  private final Store store = Store.ofSingleNode("n1", new HeapTables(), 0, _ -> {});

  @AutoClose
  private final Broker broker =
      new Broker(
          new NodeSettings(
              "n1",
              1,
              SharedPolicy.ROUND_ROBIN,
              both.limits().rates(),
              new TracesConfiguration(1, 1, 1),
              List.of(),
              Runtime.getRuntime().maxMemory(),
              true),
          Settings.broker(both),
          store,
          StoreLimits.defaults(),
          new Authentication(List.of()),
          Policy.OPEN,
          "test");

  private final Listeners listeners = new Listeners(broker, Clock.SYSTEM, null, Plugins.NONE);

  @BeforeEach
  void open() throws IOException {
    listeners.follow(both, both);
  }

  @Test
  void the_client_address_is_cached_until_the_listeners_change() throws IOException {
    String first = clientAddress();
    String second = address(1);
    assertThat(first).isEqualTo(address(0)).isSameAs(clientAddress());

    listeners.follow(configuration("listeners: [" + SECOND + "]"), both);

    assertThat(clientAddress()).isEqualTo(second);
  }

  @Test
  void the_client_address_is_withdrawn_when_a_tenant_gets_one_of_the_listeners() {
    assertThat(clientAddress()).isNotEmpty();
    Configuration next =
        configuration(
            "listeners: [" + FIRST + ", " + SECOND + "]\ntenants: {acme: {listeners: [second]}}");
    var tenancy =
        new Tenancy.Settings(
            TenancySettings.tenants(next, false), Set.of(), Set.of(), Tenancy.RecordedMembers.NONE);

    var _ = broker.administration().access().setTenancy(tenancy).join();

    assertThat(clientAddress()).isEmpty();
  }

  private String clientAddress() {
    return listeners.clientAddress("n1", requireNonNull(both.cluster()));
  }

  private String address(int listener) {
    return "127.0.0.1:"
        + ((InetSocketAddress) listeners.serving().get(listener).address()).getPort();
  }

  private static Configuration configuration(String yaml) {
    List<String> settings =
        List.of("node.id=n1", "store=disk", "cluster.members=n1=127.0.0.1:7883");
    return ConfigurationLoader.load(
            new ConfigurationLoader.Sources(
                null, Map.of(), List.of(), settings, false, yaml, false))
        .configuration();
  }
}
