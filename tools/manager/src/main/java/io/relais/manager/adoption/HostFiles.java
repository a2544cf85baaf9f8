package io.relais.manager.adoption;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Instance;
import io.relais.manager.installation.ClusterFiles;
import io.relais.manager.installation.Installation;
import io.relais.manager.installation.Owner;
import io.relais.manager.installation.ScriptOutput;
import io.relais.manager.secrets.CertificateAuthority.Issued;
import java.io.IOException;
import java.util.Base64;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.node.ObjectNode;

/// The files that the manager has written on one host.
///
/// @param via the instance through which the host was reached. Its name can be a placeholder
record HostFiles(Instance via, ScriptOutput output) {
  /// @return null if the host belongs to no instance
  static @Nullable HostFiles read(Installation node) throws IOException {
    String output = node.query("describe");
    return output.isEmpty() ? null : new HostFiles(node.instance, ScriptOutput.parse(output));
  }

  /// @return an empty string if the host has no such file
  String text(String file) {
    return new String(Base64.getMimeDecoder().decode(output.text("file:" + file)), UTF_8);
  }

  Owner owner() {
    return Owner.parse(text("instance"));
  }

  String name() {
    return owner().name();
  }

  ClusterFiles cluster() {
    return ClusterFiles.parse(output);
  }

  /// Whether the host runs another broker than Relais.
  boolean hasOtherBroker() {
    return !text("settings.conf").isEmpty();
  }

  /// Whether Terraform has created the host. Managers before 1.4.0 did not record that.
  boolean isInCloud() {
    return text("provider").strip().matches("scaleway|terraform");
  }

  /// @return null if the node was never started, or was uninstalled with `--keep-data`
  @Nullable ObjectNode configuration() throws IOException {
    if (text("relais.yaml").isEmpty()) {
      return null;
    }
    try {
      if (GroupFiles.YAML.readTree(text("relais.yaml")) instanceof ObjectNode all
          && all.has("data")
          && all.at("/admin/bind").isString()) {
        return all;
      }
    } catch (JacksonException e) {
      throw new IOException(damaged() + " (" + e.getOriginalMessage() + ")", e);
    }
    throw new IOException(damaged());
  }

  private String damaged() {
    return "%s: current/relais.yaml on its host is not as the manager wrote it. Correct the file, or delete it"
        .formatted(name());
  }

  /// @return null if the node's environment does not set the variable, or sets it to an empty
  ///   string
  @Nullable String variable(String name) {
    return valueAfter(name + "=", text("environment"));
  }

  @Nullable String firstPassword() {
    return Stream.of(
            variable("RELAIS_ADMIN_PASSWORD"),
            valueAfter("admin:", text("users.txt")),
            valueAfter("EMQX_NODE__COOKIE=", text("settings.conf")))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private static @Nullable String valueAfter(String prefix, String lines) {
    return lines
        .lines()
        .filter(line -> line.startsWith(prefix) && line.length() > prefix.length())
        .map(line -> line.substring(prefix.length()))
        .findFirst()
        .orElse(null);
  }

  /// @return null if the host lacks `NAME.crt` or `NAME.key`
  @Nullable Issued certificate(String name) {
    String certificate = text(name + ".crt");
    String key = text(name + ".key");
    return certificate.isEmpty() || key.isEmpty() ? null : new Issued(certificate, key);
  }

  @Override
  public String toString() {
    return "HostFiles[" + via.name() + "]"; // omits the files, which contain secrets
  }
}
