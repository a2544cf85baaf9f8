package io.relais.systemtests.packages;

import static io.relais.testkit.Manual.documented;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.testkit.Commands;
import io.relais.testkit.Packages;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/// Tests the tooling that builds a release: the CI workflows, commit detection, the version of the
/// Helm chart, and the checksums.
@Tag("install")
class ReleaseTest {
  @TempDir Path folder = Path.of("");

  @Test
  void the_workflows_pass_actionlint() {
    assertThat(
            sh("cd \"$ROOT\"; '%s' .github/workflows/*".formatted(CondaTool.require("actionlint"))))
        .isEmpty();
  }

  @Test
  void the_commit_is_found_in_a_clone_and_an_export_and_is_empty_in_a_plain_copy() {
    sh("cd \"$ROOT\"; cp --parents .gitattributes dist/packaging/commit \"$HOME\"");
    assertThat(sh("dist/packaging/commit")).isEmpty();

    sh("git init; git add .; git -c user.name=a -c user.email=a@example.com commit -m a");
    sh("git archive --prefix=export/ HEAD | tar x");

    assertThat(sh("git rev-parse --short=8 HEAD"))
        .isEqualTo(sh("dist/packaging/commit"))
        .isEqualTo(sh("export/dist/packaging/commit"));
  }

  @Test
  void the_chart_states_version_and_commit_and_the_checksums_detect_corruption()
      throws IOException {
    Path sums = Packages.built("--chart --archive --checksums");
    sh("cp '%s' '%s'/relais-%s-chart.tgz .".formatted(sums, sums.getParent(), Packages.version()));
    String check = documented("install", "Packages");

    JsonNode chart = new YAMLMapper().readTree(sh("tar xOf *.tgz relais/Chart.yaml"));

    assertThat(chart.get("appVersion").asString()).isEqualTo(Packages.version());
    assertThat(chart.at("/annotations/org.opencontainers.image.revision").asString())
        .isEqualTo(Packages.commit());
    assertThat(sh(check)).endsWith("chart.tgz: OK\n");
    assertThatThrownBy(() -> sh("truncate -s -1 *.tgz; " + check)).hasMessageContaining("FAILED");
  }

  @Test
  void an_unknown_processor_is_refused() {
    assertThatThrownBy(() -> Packages.built("--deb --cpu=armhf"))
        .hasMessageContainingAll("exit code 2", "use --cpu=amd64 or --cpu=arm64");
  }

  private String sh(String script) {
    return Commands.run(
        "env",
        "--chdir=" + folder,
        "LC_ALL=C",
        "HOME=" + folder,
        "ROOT=" + Commands.inRepository(""),
        "sh",
        "-ec",
        script);
  }
}
