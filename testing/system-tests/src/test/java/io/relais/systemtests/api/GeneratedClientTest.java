package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.packages.CondaTool;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("servers")
class GeneratedClientTest {
  @TempDir private Path folder;

  @Test
  @Tag("release")
  void a_generated_openapi_client_downloads_files_and_knows_the_required_fields()
      throws IOException {
    Path python = CondaTool.require("python-with-pydantic").toRealPath();
    try (var node =
            EmbeddedRelais.start(
                "store=disk", "telemetry.rules.r.filter=r", "data=" + folder.resolve("data"));
        Api api = Api.ready(node)) {
      Files.writeString(folder.resolve("openapi.json"), api.get("/api/v1/openapi.json").body());
      String output =
          Script.run(
              folder,
              node,
              api,
              """
          '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar '%s' generate -g python -i openapi.json --global-property apis,models,supportingFiles,apiTests=false,modelTests=false,apiDocs=false,modelDocs=false >log
          '%s' -B - <<'END'
          import inspect, os
          from openapi_client import *
          api = DefaultApi(ApiClient(Configuration(host=os.environ['RELAIS_URL'], access_token=os.environ['RELAIS_KEY'])))
          print(bytes(api.get_store_backup()[:2]), bytes(api.post_history_sql_export(SqlQuery(sql='select 1'), format='parquet')[:4]))
          print(Configuration().host, len(api.get_nodes().items))
          print([name for name, one in inspect.signature(api.get_history_query).parameters.items() if one.default is one.empty])
          END
          """
                  .formatted(
                      System.getProperty("java.home"),
                      Commands.inRepository("target/openapi-generator-cli-7.27.0.jar"),
                      python));

      assertThat(output)
          .contains("b'PK' b'PAR1'", "http://127.0.0.1:18083 1", "['measurement', 'var_field']");
    }
  }
}
