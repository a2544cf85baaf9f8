package io.relais.cli.screens;

import io.relais.cli.screens.Dialogs.Action;
import io.relais.cli.screens.Dialogs.Choice;
import io.relais.cli.screens.Dialogs.Page;
import io.relais.cli.screens.Tty.Row;
import io.relais.manager.ManagedGroup;
import io.relais.manager.group.GroupFiles;
import io.relais.manager.group.Home;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The manager's start screen, which lists the groups. A group is one managed broker: a single node
/// or a cluster. This class also restores the terminal when the program exits.
///
/// Owner: the UI thread. The shutdown hook calls [#end].
public final class Screens {
  private final Home home = Home.of(System.getenv());
  private final Map<GroupFiles, GroupScreen> visited = new ConcurrentHashMap<>();
  private final ManagedGroup.Options options;
  private final Tty tty;
  private final Dialogs dialogs;

  public Screens(ManagedGroup.Options options) throws IOException {
    this.options = options;
    tty = new Tty();
    dialogs = new Dialogs(tty);
  }

  public void run() throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "relais-end"));
    try {
      tty.take();
      while (true) {
        Page<Action> page = groups();
        if (!dialogs.menu(() -> page)) {
          return;
        }
      }
    } finally {
      end();
    }
  }

  private Page<Action> groups() throws IOException {
    List<Choice<Action>> choices = new ArrayList<>();
    for (GroupFiles files : home.groups()) {
      choices.add(new Choice<>(new Row(files.name()), () -> screen(files).run()));
    }
    Text hint = choices.isEmpty() ? Text.NO_GROUPS : Text.CHOOSE_GROUP;
    choices.add(dialogs.choice(Text.NEW_GROUP, this::create));
    choices.add(new Choice<>(new Row("Language / Langue / Idioma"), this::chooseLanguage));
    choices.add(dialogs.choice(Text.QUIT, Dialogs.LEAVE));
    return new Page<>(dialogs.translate(Text.GROUPS), dialogs.rows(hint), false, choices);
  }

  private GroupScreen screen(GroupFiles files) {
    return visited.computeIfAbsent(files, _ -> new GroupScreen(tty, dialogs, files, options));
  }

  private void create() throws IOException {
    Form.Answers given = new Form(dialogs, dialogs.translate(Text.NEW_GROUP)).all(home);
    screen(given.files()).create(given.group(), given.machines());
  }

  private void chooseLanguage() throws IOException {
    List<Choice<Language>> all =
        Stream.of(Language.values())
            .map(language -> new Choice<>(new Row(language.nativeName), language))
            .toList();
    dialogs.language =
        dialogs.choose(() -> new Page<>(dialogs.translate(Text.LANGUAGE), List.of(), false, all));
  }

  private synchronized void end() {
    try {
      try {
        tty.end(
            visited.values().stream().map(GroupScreen::unfinished).collect(Collectors.joining()));
      } finally {
        for (GroupScreen screen : visited.values()) {
          screen.close();
        }
        visited.clear();
      }
    } catch (IOException e) {
      System.err.println("warning: " + e.getMessage());
    }
  }
}
