package io.relais.systemtests.manager;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the Scaleway Terraform module without a Scaleway account or the Scaleway provider.
@Tag("install")
class ScalewayModuleTest {
  private static final Path MODULE = Path.of("../../dist/deploy/terraform/scaleway");
  private static final Map<String, String> FILES =
      Map.of(
          "scaleway_instance_security_group", "instance/securityGroup",
          "scaleway_instance_placement_group", "instance/placementGroup",
          "scaleway_instance_ip", "instance/ip",
          "scaleway_instance_server", "instance/server",
          "scaleway_instance_private_nic", "instance/privateNic",
          "scaleway_vpc_private_network", "network/privateNetwork",
          "scaleway_ipam_ip", "ipam/ip");

  private final Map<String, String> published = new HashMap<>();

  private static String module() throws IOException {
    return Files.readString(MODULE.resolve("main.tf"));
  }

  @Test
  void the_provider_knows_each_argument_and_attribute() throws IOException {
    assertThat(mistakes(module())).isEmpty();
    assertThat(
            mistakes(
                module()
                    .replace("server_id ", "server ")
                    .replace("ip_range", "cidr")
                    .replace("].address", "].ipv4")))
        .containsOnly("unknown: server", "missing: serverId", "unknown: cidr", "unknown: ipv4");
  }

  private List<String> mistakes(String module) {
    List<String> found = new ArrayList<>();
    all("(?ms)^resource \"(\\w+)\".*?$(.*?)^}", module)
        .forEach(
            resource ->
                check(
                    resource.group(2),
                    Shell.find(
                        "(?ms)^export interface \\w+Args(.*?)^}", typesOf(resource.group(1))),
                    found));
    all("(scaleway_\\w+)\\.\\w+(?:\\[.*?])?\\.(?!id\\b)(\\w+)", module).stream()
        .filter(use -> !typesOf(use.group(1)).contains("readonly " + camelCase(use.group(2)) + ":"))
        .forEach(use -> found.add("unknown: " + use.group(2)));
    return found;
  }

  /// Compares a block of the Terraform module, formatted by `terraform fmt`, with the fields of the
  /// TypeScript interface that describes the same Scaleway resource.
  private void check(String block, String fields, List<String> found) {
    Set<String> required =
        new HashSet<>(
            all("(?m)^ +(\\w+): ", fields).stream().map(field -> field.group(1)).toList());
    for (MatchResult item :
        all(
            "(?ms)^( +)(?:dynamic \")?(\\w+)\"? +(?:=|\\{(.*?)^\\1})",
            block.replace("content {", ""))) {
      String name = item.group(2);
      String inner = item.group(3);
      if (name.matches("for_each|lifecycle")) {
        continue;
      }
      // The TypeScript types use plural names for blocks that can be repeated.
      List<MatchResult> field =
          all(
              "(?m)^ +("
                  + camelCase(name)
                  + (inner == null ? "" : "s?")
                  + ")\\??: (?:.*inputs\\.(\\w+)\\.(\\w+))?",
              fields);
      if (field.isEmpty()) {
        found.add("unknown: " + name);
        continue;
      }
      MatchResult type = field.getFirst();
      required.remove(type.group(1));
      if (inner != null) {
        check(
            inner,
            Shell.find(
                "(?ms)namespace %s .*?interface %s (.*?)^    }"
                    .formatted(type.group(2), type.group(3)),
                read("types/input")),
            found);
      }
    }
    required.forEach(name -> found.add("missing: " + name));
  }

  private String typesOf(String resource) {
    return read(requireNonNull(FILES.get(resource), resource));
  }

  private String read(String file) {
    return published.computeIfAbsent(
        file,
        _ -> Commands.run("tar", "-xOf", "target/scaleway-types.tgz", "package/" + file + ".d.ts"));
  }

  private static String camelCase(String name) {
    return Pattern.compile("_(.)")
        .matcher(name)
        .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
  }

  private static List<MatchResult> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  @Test
  void the_firewall_opens_neither_the_dashboard_nor_the_cluster(@TempDir Path folder)
      throws IOException {
    Shell.terraform(MODULE, "fmt -check -diff");
    Files.writeString(
        folder.resolve("main.tf"),
        Shell.find("(?ms)(^variable .*?)^resource", module())
            + """
        output "values" {
          value = join(" ", [local.region, local.key_tag], [for rule in local.inbound : "${rule.port}<${rule.network}"])
        }
        """);

    assertThat(
            Shell.terraform(
                folder,
                "plan -no-color -var group=g -var 'names=[]' -var 'ssh_public_key=ssh-ed25519 AAAA me' -var 'clients_from=[\"lan\"]'"))
        .contains(
            "\"fr-par AUTHORIZED_KEY=ssh-ed25519_AAAA 22<0.0.0.0/0 1883<lan 8883<lan 8083<lan 8084<lan\"");
  }

  @Test
  void without_credentials_the_manager_explains_where_to_get_them(@TempDir Path home) {
    Shell.terraform(home, "version");
    try (var shell = new Shell(home)) {
      shell.environment.putAll(
          Map.of("SCW_SECRET_KEY", "", "SCW_CONFIG_PATH", home.resolve("none").toString()));

      assertThat(shell.fails("create", "--provider", "scaleway", "--install"))
          .contains("no credentials", "scw init", "manager install --group lyon");
      shell.works("destroy", "--yes");
      assertThat(shell.state).isEmptyDirectory();
    }
  }
}
