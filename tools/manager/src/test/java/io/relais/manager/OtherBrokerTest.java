package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.Instance;
import io.relais.manager.group.OtherBroker;
import io.relais.manager.release.PackageCache;
import io.relais.manager.release.Release;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OtherBrokerTest {
  @Test
  void emqx_requires_passwords_and_keeps_its_dashboard_on_loopback(@TempDir Path home)
      throws IOException {
    String image = "registry.example:5000/emqx/emqx:5.0.9";
    Group group =
        Group.of(Group.Provider.SSH, null, Group.Software.DOCKER, image)
            .withPackage(OtherBroker.packageId(image));

    var files = new GroupFiles(new Home(home, home), "g");
    files.createFolder();
    Release release =
        Release.ofOtherBroker(
            OtherBroker.of(image),
            group,
            new Instance("a", "root@a", "a", null, Instance.Ports.DEFAULTS, null),
            GroupFiles.YAML.createObjectNode().put("EMQX_NODE_NAME", "mine"),
            new Secrets(files));

    assertThat(PackageCache.version(release.packageId())).isEqualTo("emqx-5.0.9");
    assertThat(release.files().get("ports.txt"))
        .isEqualTo("0.0.0.0:1883:1883\n0.0.0.0:8083:8083\n127.0.0.1:18083:18083");
    assertThat(release.files().get("settings.conf"))
        .contains("password_based", "EMQX_NODE_NAME=mine")
        .containsOnlyOnce("EMQX_NODE_NAME");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nginx", "emqx/nanomq:1", "--privileged emqx", "emqx; id", ""})
  void other_images_are_refused(String image) {
    assertThatThrownBy(() -> OtherBroker.of(image)).hasMessageContaining("like emqx/emqx:5.0.9");
  }
}
