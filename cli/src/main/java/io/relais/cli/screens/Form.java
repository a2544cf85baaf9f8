package io.relais.cli.screens;

import io.relais.api.Json;
import io.relais.cli.screens.Dialogs.Choice;
import io.relais.cli.screens.Dialogs.Page;
import io.relais.cli.screens.Tty.Row;
import io.relais.manager.Group;
import io.relais.manager.GroupFiles;
import io.relais.manager.Home;
import io.relais.manager.WrongInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The questions for a new group, and for more instances.
record Form(Dialogs dialogs, String title) {
  private static final Map<Text, String> IMAGES =
      Map.of(Text.EMQX, "emqx/emqx:5.0.9", Text.MOSQUITTO, "eclipse-mosquitto:2");

  /// Either a number or hosts.
  record Machines(int count, List<String> hosts) {}

  GroupFiles name(Home home) throws IOException {
    String proposal = "relais";
    for (int i = 2; new GroupFiles(home, proposal).exists(); i++) {
      proposal = "relais" + i;
    }
    return new GroupFiles(
        home, dialogs.ask(title, Text.ASK_NAME, proposal, name -> mistake(home, name)));
  }

  private @Nullable String mistake(Home home, String name) {
    try {
      return new GroupFiles(home, name).exists() ? dialogs.say(Text.NAME_TAKEN) : null;
    } catch (WrongInput _) {
      return dialogs.say(Text.WRONG_NAME);
    }
  }

  Group group() throws IOException {
    return switch (choose(Text.ASK_WHERE, Text.LOCAL, Text.SCALEWAY, Text.SSH, Text.TERRAFORM)) {
      case SCALEWAY -> {
        ObjectNode variables =
            Json.MAPPER
                .createObjectNode()
                .put("zone", dialogs.ask(title, Text.ASK_ZONE, "fr-par-1", _ -> null))
                .put("type", dialogs.ask(title, Text.ASK_TYPE, "PLAY2-PICO", _ -> null));
        yield remote(Group.Provider.SCALEWAY, new Group.Terraform(null, variables), null);
      }
      case SSH -> remote(Group.Provider.SSH, null, dialogs.askPath(title, Text.ASK_KEY, false));
      case TERRAFORM -> remote(Group.Provider.TERRAFORM, ownModule(), null);
      default -> Group.local(List.of());
    };
  }

  private Group.Terraform ownModule() throws IOException {
    String module = String.valueOf(dialogs.askPath(title, Text.ASK_MODULE, true));
    String line =
        dialogs.ask(
            title,
            Text.ASK_VARIABLES,
            "",
            given ->
                words(given).stream().allMatch(word -> word.contains("="))
                    ? null
                    : dialogs.say(Text.WRONG_VARIABLES));
    ObjectNode variables = Json.MAPPER.createObjectNode();
    words(line).stream()
        .map(word -> word.split("=", 2))
        .forEach(pair -> variables.put(pair[0], pair[1]));
    return new Group.Terraform(module, variables);
  }

  private Group remote(
      Group.Provider provider, Group.@Nullable Terraform terraform, @Nullable Path key)
      throws IOException {
    Text what =
        provider.isCloud()
            ? choose(Text.ASK_SOFTWARE, Text.CONTAINER, Text.SERVICE, Text.EMQX, Text.MOSQUITTO)
            : choose(Text.ASK_SOFTWARE, Text.SERVICE, Text.CONTAINER, Text.EMQX, Text.MOSQUITTO);
    return new Group(
        provider,
        terraform,
        what == Text.SERVICE ? Group.Software.PACKAGE : Group.Software.DOCKER,
        IMAGES.get(what),
        null,
        null,
        key == null ? List.of() : List.of("-i", key.toString()),
        null,
        null,
        null,
        List.of());
  }

  private Text choose(Text question, Text... answers) throws IOException {
    return dialogs.choose(title, dialogs.rows(question), List.of(answers));
  }

  Machines machines(Group group) throws IOException {
    if (group.provider() == Group.Provider.SSH) {
      return new Machines(
          0,
          words(
              dialogs.ask(
                  title,
                  group.image() == null ? Text.ASK_HOSTS : Text.ASK_HOST,
                  "",
                  hosts -> words(hosts).isEmpty() ? dialogs.say(Text.NO_HOSTS) : null)));
    }
    if (group.image() != null) {
      return new Machines(1, List.of());
    }
    List<Choice<Integer>> counts =
        IntStream.rangeClosed(1, Math.clamp(Group.INSTANCES_MAX - group.instances().size(), 1, 7))
            .mapToObj(count -> new Choice<>(new Row("" + count), count))
            .toList();
    return new Machines(
        dialogs.choose(() -> new Page<>(title, dialogs.rows(Text.ASK_COUNT), false, counts)),
        List.of());
  }

  private static List<String> words(String line) {
    return Stream.of(line.split("[,\\s]+")).filter(word -> !word.isEmpty()).toList();
  }
}
