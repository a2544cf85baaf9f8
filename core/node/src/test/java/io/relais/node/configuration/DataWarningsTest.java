package io.relais.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.config.Configuration;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.node.settings.TenancySettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataWarningsTest {
  @ParameterizedTest
  @CsvSource({
    "streams.a.filter=x, streams.b.filter=x, the stream a pauses it",
    "streams.a.filter=x, streams.a.filter=x streams.a.retention=1h, older than 1h. The stream holds 7",
    "streams.a.filter=x, streams.a.filter=x streams.a.retention=48h,",
    "queues.a.filter=x, queues.b.filter=x, relais ctl queues delete a",
    "queues.a.filter=x, queues.a.filter=y, with the filter x keeps its messages",
    "tenants.a.users=u, tenants.b.users=u, give it mount-point: a/",
    "tenants.a.users=u, tenants.a.mount-point=b/, give it mount-point: a/",
    "tenants.a.users=u, tenants.b.mount-point=a/,"
  })
  void a_change_warns_only_if_it_deletes_or_strands_data(String from, String to, String warning) {
    Configuration before = configuration(from);
    List<String> warnings =
        DataWarnings.of(before, configuration(to), TenancySettings.tenants(before, false), _ -> 7);

    if (warning == null) {
      assertThat(warnings).isEmpty();
    } else {
      assertThat(warnings).singleElement().asString().contains(warning);
    }
  }

  private static Configuration configuration(String settings) {
    var sources =
        new ConfigurationLoader.Sources(
            null, Map.of(), List.of(), List.of(settings.split(" ", -1)));
    return ConfigurationLoader.load(sources).configuration();
  }
}
