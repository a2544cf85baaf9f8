package io.relais.manager.adoption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.api.Json;
import io.relais.formats.SavedText;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.PrivateFile;
import io.relais.manager.group.WrongCommandException;
import io.relais.manager.installation.Steps;
import io.relais.manager.secrets.CertificateAuthority.Issued;
import io.relais.manager.secrets.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// A group's definition and the files in its folder, except for backups, logs and the data of local
/// instances. The caller encrypts it, because it contains all secrets of the group.
///
/// @param group the name of the group
/// @param definition the text of the group's file
/// @param files the contents of the files, by their paths within the group's folder
public record GroupExport(String group, String definition, Map<String, byte[]> files) {
  private static final int BYTES_MAX = 16 << 20;
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "backups|instances|replaced|lock|log(\\.1)?|unfinished|\\..*"
              + "|terraform/(tfplan|[^/]*\\.log|\\.terraform\\.tfstate\\.lock\\.info)"
              + "|terraform/\\.terraform/(?!terraform\\.tfstate$).*");

  /// Reads the files of a group. First creates the secrets that the group has not needed yet, so
  /// that the export also fits later backups and devices.
  public static GroupExport of(GroupFiles from, Secrets secrets) throws IOException {
    if (!from.hasRecord() && from.read().packageId() != null) {
      throw new WrongCommandException(
          "%s has no record of this group, so there is nothing to export. If that folder was lost, run `relais manager adopt` first"
              .formatted(from.folder()));
    }
    secrets.keepId();
    var _ = secrets.firstPassword();
    var _ = secrets.backupPassphrase();
    var _ = secrets.trusted();
    if (secrets.devices.isUnused()) {
      var _ = secrets.devices.createAuthority();
    }
    Map<String, byte[]> all = new TreeMap<>();
    collect(from.folder(), from.folder(), all);
    return new GroupExport(from.name(), SavedText.read(from.file()), all);
  }

  private static void collect(Path root, Path folder, Map<String, byte[]> into) throws IOException {
    for (Path file : Home.list(folder)) {
      String name = root.relativize(file).toString();
      if (LEFT_OUT.matcher(name).matches()) {
        continue;
      }
      if (Files.isDirectory(file)) {
        collect(root, file, into);
      } else if (Files.size(file) + into.values().stream().mapToLong(one -> one.length).sum()
          > BYTES_MAX) {
        throw new WrongCommandException(
            "With %s, the export would exceed %d MiB; move files that are not the manager's out of %s"
                .formatted(file, BYTES_MAX >> 20, root));
      } else {
        into.put(name, Files.readAllBytes(file));
      }
    }
  }

  public String toJson() {
    return Json.MAPPER.writeValueAsString(this);
  }

  public static GroupExport parse(String json) throws IOException {
    try {
      return Json.MAPPER.readValue(json, GroupExport.class);
    } catch (JacksonException e) {
      throw new IOException("The export is damaged, or needs a newer version of Relais", e);
    }
  }

  /// Whether the export has the CA that devices trust, with its private key.
  public boolean hasDevicesAuthority() {
    return devicesAuthority() != null;
  }

  private @Nullable Issued devicesAuthority() {
    String certificate = text(GroupFiles.FOR_DEVICES + ".crt");
    String key = text(GroupFiles.FOR_DEVICES + ".key");
    return certificate == null || key == null ? null : new Issued(certificate, key);
  }

  private @Nullable String text(String file) {
    byte[] bytes = files.get(file);
    return bytes == null ? null : new String(bytes, UTF_8);
  }

  /// Writes the whole group if the manager has no record of it. Otherwise, the folder is probably
  /// newer, so it only gets what hosts cannot supply: the CA of the devices, and the passphrase of
  /// the backups.
  public void importInto(GroupFiles to, Secrets secrets, Steps steps) throws IOException {
    if (to.hasRecord() && to.exists()) {
      importKeys(to, secrets, steps);
      return;
    }
    Adoption.requireNoOtherGroupHas(Objects.requireNonNullElse(text("id"), "").strip(), to);
    steps.step("write the group's file and keys", () -> writeAll(to));
    steps.dialog.report(
        "If the hosts are running, update the group from them with `relais manager adopt`. If all are lost, use `relais manager restore` with a backup.");
  }

  private void writeAll(GroupFiles to) throws IOException {
    // The record comes last, so that an interrupted import begins again.
    List<String> names =
        files.keySet().stream().sorted(Comparator.comparing(GroupFiles.RECORD::equals)).toList();
    if (!to.exists()) {
      PrivateFile.replace(to.file(), definition);
    }
    for (String name : names) {
      Path file = to.folder().resolve(name).normalize();
      if (!file.startsWith(to.folder())) {
        throw new IOException("the export names a file outside of the group's folder: " + name);
      }
      byte[] bytes = requireNonNull(files.get(name));
      if (!Files.exists(file) || !Arrays.equals(bytes, Files.readAllBytes(file))) {
        to.keepReplaced(file);
        Home.createPrivate(requireNonNull(file.getParent()));
        PrivateFile.replaceBytes(file, out -> out.write(bytes));
      }
    }
  }

  private void importKeys(GroupFiles to, Secrets secrets, Steps steps) throws IOException {
    Issued ca = devicesAuthority();
    if (ca != null && !secrets.devices.isAuthority(ca)) {
      if (!secrets.devices.fits(ca)) {
        steps.approve(
            List.of(
                "This group has another CA for devices than the export. The manager will use the CA of the export, and keep the other one in "
                    + to.replaced()
                    + ".",
                "With the next `relais manager apply`, the nodes get new certificates. Devices that trust only the other CA then cannot connect."));
        steps.step("set the certificates for devices aside", secrets.devices::forgetCertificates);
      }
      steps.step("import the CA of the devices", () -> secrets.devices.useAuthority(ca));
    }
    for (String name : new TreeSet<>(files.keySet()).reversed()) {
      if (name.startsWith(GroupFiles.BACKUP_PASSPHRASE)) {
        String passphrase = requireNonNull(text(name)).strip();
        steps.step(
            "import the passphrase of the backups", () -> secrets.useBackupPassphrase(passphrase));
      }
    }
    if (!SavedText.read(to.file()).equals(definition)) {
      Path copy = to.folder().resolve("imported.yaml");
      steps.step(
          "write the group's file of the export to " + copy,
          () -> PrivateFile.replace(copy, definition));
      steps.dialog.report("The group already existed, so " + to.file() + " is unchanged.");
    }
  }

  @Override
  public String toString() {
    return "GroupExport[" + group + "]"; // omits the files, which contain secrets
  }
}
