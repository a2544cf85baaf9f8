package io.relais.cli.screens;

import static java.util.Objects.requireNonNull;

import io.relais.api.Json;
import io.relais.cli.screens.Dialogs.Choice;
import io.relais.cli.screens.Dialogs.Page;
import io.relais.cli.screens.Tty.Row;
import io.relais.manager.cloud.Scaleway;
import io.relais.manager.group.Group;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import io.relais.manager.group.InvalidInputException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// Prompts the user for the settings of a new managed broker (a single node or a cluster), or of
/// additional nodes.
record Form(Dialogs dialogs, String title) {
  private static final Map<Text, String> IMAGES =
      Map.of(Text.EMQX, "emqx/emqx:5.0.9", Text.MOSQUITTO, "eclipse-mosquitto:2");

  private static final List<String> ZONES =
      List.of(
          "fr-par-1  Paris",
          "fr-par-2  Paris",
          "nl-ams-1  Amsterdam",
          "nl-ams-2  Amsterdam",
          "pl-waw-1  Warszawa",
          "pl-waw-2  Warszawa");

  /// Either a number of machines or a list of hosts.
  record Machines(int count, List<String> hosts) {}

  /// The remaining steps of the form, as a function of the current step's answer.
  interface Rest<T, R> {
    R with(T answer) throws IOException;
  }

  interface Question<T> {
    T ask() throws IOException;
  }

  /// Asks a question and runs the remaining steps. Repeats the question if the user goes back from
  /// the next step.
  private static <T, R> R step(Question<T> question, Rest<T, R> rest) throws IOException {
    while (true) {
      T answer = question.ask();
      try {
        return rest.with(answer);
      } catch (Dialogs.BackException _) {
        // Ask again.
      }
    }
  }

  record Answers(GroupFiles files, Group group, Machines machines) {}

  Answers all(Home home) throws IOException {
    return step(() -> name(home), files -> group(group -> finish(files, group)));
  }

  private Answers finish(GroupFiles files, Group group) throws IOException {
    if (group.provider() == Group.Provider.LOCAL || group.image() != null) {
      return new Answers(files, group, machines(group));
    }
    return step(
        () -> machines(group),
        machines -> {
          DashboardAccess chosen = dashboardAccess(group);
          return new Answers(files, group.withDashboard(chosen.access, chosen.networks), machines);
        });
  }

  /// The user's choice of who can reach the dashboard, and from which networks. It is passed to
  /// [Group#withDashboard].
  record DashboardAccess(Group.Dashboard access, List<String> networks) {}

  DashboardAccess dashboardAccess(Group group) throws IOException {
    return step(
        () -> choose(Text.ASK_DASHBOARD, Text.DASHBOARD_TUNNEL, Text.DASHBOARD_HTTPS),
        chosen ->
            chosen == Text.DASHBOARD_TUNNEL
                ? new DashboardAccess(Group.Dashboard.LOOPBACK, List.of())
                : new DashboardAccess(Group.Dashboard.HTTPS, networks(group)));
  }

  private List<String> networks(Group group) throws IOException {
    if (group.provider() != Group.Provider.SCALEWAY) {
      return List.of();
    }
    return words(
        dialogs.ask(
            title,
            Text.ASK_NETWORKS,
            "",
            typed -> {
              try {
                var _ = group.withDashboard(Group.Dashboard.HTTPS, words(typed));
                return null;
              } catch (InvalidInputException _) {
                return dialogs.translate(Text.WRONG_NETWORKS);
              }
            }));
  }

  private GroupFiles name(Home home) throws IOException {
    String proposal = "relais";
    for (int i = 2; new GroupFiles(home, proposal).exists(); i++) {
      proposal = "relais" + i;
    }
    return new GroupFiles(
        home, dialogs.ask(title, Text.ASK_NAME, proposal, name -> mistake(home, name)));
  }

  private @Nullable String mistake(Home home, String name) {
    try {
      return new GroupFiles(home, name).exists() ? dialogs.translate(Text.NAME_TAKEN) : null;
    } catch (InvalidInputException _) {
      return dialogs.translate(Text.WRONG_NAME);
    }
  }

  private Answers group(Rest<Group, Answers> rest) throws IOException {
    return step(
        () ->
            choose(Text.ASK_WHERE, Text.LOCAL, Text.SCALEWAY, Text.SSH, Text.TERRAFORM, Text.BACK),
        where ->
            switch (where) {
              case SCALEWAY -> scaleway(rest);
              case SSH -> ssh(rest);
              case TERRAFORM -> customModule(rest);
              default -> rest.with(Group.local(List.of()));
            });
  }

  private Answers scaleway(Rest<Group, Answers> rest) throws IOException {
    Scaleway.requireCredentials(System.getenv());
    return step(
        this::zoneAndType,
        variables ->
            step(
                () -> remote(Group.Provider.SCALEWAY, new Group.Terraform(null, variables), null),
                rest));
  }

  private Answers ssh(Rest<Group, Answers> rest) throws IOException {
    return step(
        () -> Optional.ofNullable(dialogs.askPath(title, Text.ASK_KEY, false)),
        key -> step(() -> remote(Group.Provider.SSH, null, key.orElse(null)), rest));
  }

  private Answers customModule(Rest<Group, Answers> rest) throws IOException {
    return step(
        () -> String.valueOf(dialogs.askPath(title, Text.ASK_MODULE, true)),
        module ->
            step(
                this::variables,
                variables ->
                    step(
                        () ->
                            remote(
                                Group.Provider.TERRAFORM,
                                new Group.Terraform(module, variables),
                                null),
                        rest)));
  }

  /// Prompts for new values of the Terraform variables that can still be changed.
  ObjectNode askChangedVariables(Group group) throws IOException {
    if (group.provider() != Group.Provider.SCALEWAY) {
      return variables();
    }
    return group.instances().stream().allMatch(instance -> instance.host() == null)
        ? zoneAndType()
        : type();
  }

  private ObjectNode zoneAndType() throws IOException {
    List<Choice<String>> zones =
        ZONES.stream().map(zone -> new Choice<>(new Row(zone), words(zone).getFirst())).toList();
    return step(
        () -> dialogs.choose(() -> new Page<>(title, dialogs.rows(Text.ASK_ZONE), false, zones)),
        zone -> type().put("zone", zone));
  }

  private ObjectNode type() throws IOException {
    return Json.MAPPER
        .createObjectNode()
        .put("type", dialogs.ask(title, Text.ASK_TYPE, "PLAY2-PICO", _ -> null));
  }

  private ObjectNode variables() throws IOException {
    String line =
        dialogs.ask(
            title,
            Text.ASK_VARIABLES,
            "",
            given ->
                words(given).stream().allMatch(word -> word.contains("="))
                    ? null
                    : dialogs.translate(Text.WRONG_VARIABLES));
    ObjectNode variables = Json.MAPPER.createObjectNode();
    words(line).stream()
        .map(word -> word.split("=", 2))
        .forEach(pair -> variables.put(pair[0], pair[1]));
    return variables;
  }

  private Group remote(
      Group.Provider provider, Group.@Nullable Terraform terraform, @Nullable Path key)
      throws IOException {
    Text software =
        provider.isCloud()
            ? choose(Text.ASK_SOFTWARE, Text.CONTAINER, Text.SERVICE, Text.EMQX, Text.MOSQUITTO)
            : choose(Text.ASK_SOFTWARE, Text.SERVICE, Text.CONTAINER, Text.EMQX, Text.MOSQUITTO);
    return new Group(
        provider,
        terraform,
        software == Text.SERVICE ? Group.Software.PACKAGE : Group.Software.DOCKER,
        IMAGES.get(software),
        null,
        null,
        key == null ? List.of() : List.of("-i", key.toString()),
        null,
        null,
        Group.defaultDevices(provider, IMAGES.get(software)),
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
                  hosts -> words(hosts).isEmpty() ? dialogs.translate(Text.NO_HOSTS) : null)));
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

  /// Lets the user choose a backup file. Lists the backups that the manager has taken of this
  /// broker, newest first.
  Path backup(GroupFiles files) throws IOException {
    List<Choice<Optional<Path>>> choices = new ArrayList<>();
    for (Path file : files.listBackups()) {
      choices.add(new Choice<>(new Row(String.valueOf(file.getFileName())), Optional.of(file)));
    }
    choices.add(dialogs.choice(Text.OTHER_FILE, Optional.empty()));
    return step(
        () ->
            dialogs.choose(() -> new Page<>(title, dialogs.rows(Text.ASK_BACKUP), false, choices)),
        chosen ->
            chosen.isPresent()
                ? chosen.get()
                : requireNonNull(dialogs.askPath(title, Text.ASK_BACKUP, true)));
  }

  List<String> lostInstances() throws IOException {
    return words(dialogs.ask(title, Text.ASK_LOST, "", _ -> null));
  }

  private static List<String> words(String line) {
    return Stream.of(line.split("[,\\s]+")).filter(word -> !word.isEmpty()).toList();
  }
}
