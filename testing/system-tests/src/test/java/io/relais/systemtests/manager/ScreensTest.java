package io.relais.systemtests.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.testkit.Commands;
import io.relais.testkit.Hosts;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.Packages;
import io.relais.testkit.UsualPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests the manager's interactive screens in a real terminal.
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@ExtendWith(UsualPorts.class)
@Tag("install")
class ScreensTest {
  @AutoClose private Shell shell;

  @BeforeEach
  void open(@TempDir Path home) {
    shell = new Shell(home);
  }

  /// Kills the local node, which would otherwise keep running after a failed test.
  @AfterEach
  void endNodes() throws IOException {
    Path pid = shell.state.resolve("relais.d/instances/relais-1/pid");
    if (Files.exists(pid)) {
      ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
          .ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void a_group_is_created_used_and_destroyed_with_only_arrow_keys_and_enter() throws IOException {
    try (var user = new Tmux(shell)) {
      user.showsExactly(
          """
          Relais | Groups

          There are no groups yet. A group is one broker with one or more instances.

          > New group
            Language / Langue / Idioma
            Quit

          Up/Down: move  Enter: choose  Esc: back
          """);
      assertThat(user.run("capture-pane", "-pe")).contains("\033[");
      user.choose("New group");
      user.answer("[relais] > _", "");
      user.choose("On this machine");
      user.shows("> 1");
      user.press("Escape");
      user.choose("On this machine");
      user.choose("1");
      user.shows("1. relais-1: check the machine", "> Cancel");
      user.choose("Run this plan");
      user.shows("done   relais-1: start", "Finished.");
      user.choose("Open the dashboard");
      signIn(user.shows("Sign in as admin", "> Continue"));
      user.choose("Continue");

      String address = Shell.find("single +0 +(\\S+)", user.shows("running", "single  0 "));
      try (MqttSocket device = Shell.open(address)) {
        device.connect("device");
        user.until(screen -> assertThat(screen).containsPattern("single +1 "));
      }
      backUpAndRestore(user);
      user.choose("relais-1");
      followTheLog(user);

      user.choose("Remove");
      user.shows("This deletes relais-1 with all messages");
      user.press("Enter");
      user.shows("STATE      running");
      user.choose("Remove");
      user.choose("Destroy the group");
      user.choose("Continue");
      user.shows("There are no groups yet");
      user.choose("Quit");
      user.endsWith(0);
      assertThat(shell.state).isEmptyDirectory();
    }
  }

  private void signIn(String screen) throws IOException {
    try (ApiClient api = shell.api(Shell.find("(https?://127\\S+)", screen))) {
      api.signIn("admin", Shell.find("\n  ([0-9a-f]{20})\n", screen));
    }
  }

  private void backUpAndRestore(Tmux user) throws IOException {
    user.choose("Back up, restore or recover");
    user.choose("Take a backup");
    user.choose("Continue");
    user.choose("Back up, restore or recover");
    user.choose("Restore a backup");
    user.choose(Shell.find("> (relais-\\S+\\.zip)", user.shows("Another file")));
    user.shows("move their data aside", "> Cancel");
    user.choose("Run this plan");
    user.shows("Finished.");
    user.choose("Continue");
    assertThat(shell.state.resolve("relais.d/instances/relais-1/data"))
        .isDirectoryContaining("glob:**before-restore-*");
  }

  private void followTheLog(Tmux user) throws IOException {
    user.choose("Logs");
    user.shows("| Logs", "127.0.0.1");
    Files.writeString(
        shell.state.resolve("relais.d/instances/relais-1/log"),
        "early\n" + "more\n".repeat(25) + "late\n",
        StandardOpenOption.APPEND);
    assertThat(user.shows("\nlate\n", "Left/Right: previous/next page")).doesNotContain("early");
    user.press("Left");
    user.shows("\nearly\n");
    user.choose("Back");
  }

  @Test
  @Tag("release")
  void a_host_is_installed_in_french_after_a_failure_and_its_tunnel_stays_open()
      throws IOException {
    try (Hosts hosts = Hosts.start(1);
        var user = new Tmux(shell, "LANG=fr_FR.UTF-8")) {
      Hosts.Host host = hosts.host(0);
      host.run(
          "useradd -m -G sudo ann; echo ann:sésame | chpasswd; cp -r /root/.ssh /home/ann; chown -R ann /home/ann/.ssh");
      user.choose("Nouveau groupe");
      user.answer("nom du groupe", "lyon!");
      user.shows("Utilisez jusqu'à 40 lettres");
      user.press("BSpace", "Enter");
      user.choose("Sur mes propres hôtes, par SSH");
      user.answer("clé privée", hosts.key());
      user.choose("Relais comme service");
      user.answer("Quels hôtes", "ann@" + host);
      user.choose("Le réseau, en HTTPS");
      user.shows("Mot de passe de sudo");
      user.press("Escape");
      user.shows("needs a password", "Corrigez la cause");
      user.choose("Réessayer");
      user.answer("Mot de passe de sudo", "sésame");
      user.choose("Indiquer un paquet (--package)");
      user.answer("Quelle archive", Packages.archive());
      user.shows("Mot de passe de sudo");
      user.press("sésame");
      user.shows("> ******_");
      user.press("Enter");
      user.choose("Exécuter ce plan");
      user.shows("fait   lyon-1: démarrer", "fait   envoyer un message de test", "Terminé.");
      user.shows("https://" + host + ":18083");
      user.choose("Ouvrir le tableau de bord");
      String dashboard = user.shows("tunnel SSH");
      user.choose("Continuer");

      user.choose("lyon-1");
      user.choose("Shell");
      user.answer("\n$", "echo \"I am $(id -un)\"");
      user.answer("I am ann", "exit");
      user.shows("ÉTAT       actif");
      user.choose("Retour");
      user.shows("Ajouter des instances");
      user.choose("Retour");
      user.shows("Choisissez un groupe");
      signIn(dashboard);
      user.choose("Quitter");
      user.endsWith(0);
    }
  }

  @Test
  @Tag("release")
  void a_forgotten_variable_is_added_after_the_failure_and_the_plan_can_be_declined()
      throws IOException {
    Shell.terraform(Path.of("."), "version");
    shell.works("create", "--module", Path.of("terraform").toAbsolutePath());
    try (Hosts hosts = Hosts.start(0);
        var user = new Tmux(shell)) {
      user.choose("lyon");
      user.choose("Install or repair");
      user.choose("Change the machine settings");
      user.answer("Which variables", "folder=" + hosts.folder());
      user.choose("Specify a package (--package)");
      user.answer("Which archive", Packages.archive());
      user.shows("create  terraform_data.host", "8883 (MQTT, TLS)", "Your cloud provider charges");
      user.choose("Cancel");
      user.choose("lyon-1");
      user.shows("'Install or repair' creates one");
      assertThat(hosts.folder().resolve("host-0")).doesNotExist();
    }
  }

  @Test
  void keys_work_while_a_host_is_silent_and_ctrl_c_says_how_to_continue() throws IOException {
    shell.works(
        "create", "--host", "silent", "-o", "ProxyCommand=sleep 600", "-o", "ConnectTimeout=600");
    try (var user = new Tmux(shell)) {
      user.choose("lyon");
      user.choose("lyon-1");
      user.shows("STATE      ...");
      user.choose("Start");
      user.shows("Ctrl-C: interrupt");

      user.press("C-c");

      user.endsWith(130);
      user.shows("To continue, open lyon in the manager, and choose 'Start'.");
    }
  }

  @Test
  @Tag("release")
  void the_packaged_program_copes_with_a_small_terminal_no_color_and_a_damaged_group(
      @TempDir Path program) throws IOException {
    Commands.run(
        "tar",
        "-xf",
        Packages.archive().toString(),
        "--strip-components=1",
        "-C",
        program.toString());
    Files.writeString(
        Files.createDirectory(shell.state).resolve("lyon.yaml"),
        "provider: local\n\"a\\e[2Jb\": 1\n");
    try (var user = new Tmux(shell, List.of(program + "/bin/relais"), "NO_COLOR=1")) {
      user.choose("Language / Langue / Idioma");
      user.choose("Español");
      user.choose("lyon");
      user.shows("Relais | lyon", "a[2Jb", "> Volver");
      assertThat(user.run("capture-pane", "-pe")).doesNotContain("\033");

      user.run("resize-window", "-x", "40", "-y", "10");
      user.shows("Este terminal es demasiado pequeño.", "60x16");
      user.run("resize-window", "-x", "60", "-y", "16");
      user.choose("Volver");
      user.choose("Salir");
      user.endsWith(0);
    }
  }
}
