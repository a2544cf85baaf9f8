package io.relais.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.manager.group.Backup;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests that no command skips the check of the hosts. The cases are the public methods of
/// [ManagedGroup], so a new command fails here until it passes the check, or is listed as exempt.
@Tag("modules")
class HostCheckTest {
  /// The methods that change no host. `run` and `shell` execute the user's own commands.
  private static final Set<String> EXEMPT =
      Set.of(
          ("add backUp close create dashboard dashboardFingerprint export firstPasswordOnce group"
                  + " importFrom logs onSave process run setAddress setDashboard setVariables shell status"
                  + " unfinishedWork")
              .split(" "));

  private static final Set<String> ONLY_WARN = Set.of("start", "stop", "adopt");

  @RegisterExtension final User user = new User();

  static Stream<String> commands() {
    return Stream.of(ManagedGroup.class.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .map(Method::getName)
        .filter(name -> !EXEMPT.contains(name))
        .distinct()
        .sorted();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void a_command_that_changes_hosts_notices_an_outdated_folder(String name) throws IOException {
    user.creates("a", "b", "c");
    user.edits(text -> text + "devices: tls\n");
    user.runs(user.upgrade("9.0"));
    user.runs(group -> group.backUp(user.folder.resolve("backup.zip")));
    Path copy = user.copiesState();
    user.runs(User.add("d"));
    user.replacesState(copy);
    user.nodes.changes.clear();

    String output = ONLY_WARN.contains(name) ? user.runs(command(name)) : user.fails(command(name));

    assertThat(output).contains("lyon-4");
    if (!ONLY_WARN.contains(name)) {
      assertThat(output).contains("may be an outdated copy");
      assertThat(user.nodes.changes).isEmpty();
    }
  }

  private User.Command command(String name) throws IOException {
    return switch (name) {
      case "adopt" -> group -> group.adopt(List.of(), List.of());
      case "apply" -> ManagedGroup::apply;
      case "destroy" -> group -> group.destroy(false, false);
      case "finalizeUpgrade" -> ManagedGroup::finalizeUpgrade;
      case "offerToFinalize" -> group -> group.offerToFinalize(true);
      case "recover" -> group -> group.recover(List.of(), true);
      case "remove" -> group -> group.remove("lyon-3", false);
      case "renew" -> group -> group.renew(false);
      case "renewForDevices" -> ManagedGroup::renewForDevices;
      case "restart" -> group -> group.restart(List.of());
      case "restore" -> {
        var backup = new Backup(user.folder.resolve("backup.zip"), new Backup.NoKey());
        yield group -> group.restore(backup, List.of(), true);
      }
      case "start" -> group -> group.start(List.of());
      case "stop" -> group -> group.stop(List.of());
      case "upgrade" -> user.upgrade("9.1");
      default ->
          throw new AssertionError(
              "Call ManagedGroup." + name + " here, or add it to EXEMPT if it changes no host");
    };
  }

  @Test
  void a_removal_does_not_drop_a_member_that_is_missing_from_the_file() throws IOException {
    user.installs("a", "b", "c", "d");
    user.removesFromFile("lyon-4");
    user.nodes.changes.clear();

    String output = user.fails(group -> group.remove("lyon-3", false));

    assertThat(output).contains("lyon-4 is installed, but is not in");
    assertThat(user.nodes.changes).isEmpty();
  }
}
