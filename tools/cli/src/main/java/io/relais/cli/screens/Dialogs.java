package io.relais.cli.screens;

import io.relais.cli.screens.Tty.Row;
import io.relais.cli.screens.Tty.Style;
import io.relais.manager.group.InvalidInputException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The terminal dialogs: menus, confirmations, text input and live output. All share one layout: a
/// title, scrollable text, the choices or an input field, and key hints in the last row.
///
/// Owner: the UI thread.
final class Dialogs {
  private static final int COLUMNS_MIN = 60;
  private static final int ROWS_MIN = 16;

  /// The rows for the title and the key hints, plus one blank row for each.
  private static final int FRAME_ROWS = 4;

  private static final int ANSWER_CHARS_MAX = 2_000;

  /// Thrown when the user presses Esc or chooses to go back. The innermost menu catches it.
  static final class BackException extends RuntimeException {}

  interface Action {
    void run() throws IOException;
  }

  /// The entry that leaves a menu.
  @SuppressWarnings("UnnecessaryLambda") // compared by identity
  static final Action LEAVE = () -> {};

  record Choice<T>(Row row, T value) {}

  /// @param showsEnd whether long text is initially scrolled to its end, as for a log
  record Page<T>(String title, List<Row> text, boolean showsEnd, List<Choice<T>> choices) {}

  interface Check {
    /// @return an error message, or null if the answer is valid
    @Nullable String mistake(String answer);
  }

  volatile Language language = Language.of(System.getenv());
  private final Tty tty;

  /// The number of rows that the user has scrolled from the initial position.
  private int scrolled;

  Dialogs(Tty tty) {
    this.tty = tty;
  }

  String translate(Text text, Object... arguments) {
    return text.in(language).formatted(arguments);
  }

  /// Replaces the `relais manager` commands in a message with the labels of the corresponding menu
  /// entries.
  String withMenuLabels(String message) {
    return Pattern.compile(
            "`relais manager (install|apply|start|remove|destroy|logs|restore|recover)`")
        .matcher(message)
        .replaceAll(
            found ->
                "'"
                    + translate(
                        Text.valueOf(
                            found.group(1).replace("apply", "install").toUpperCase(Locale.ROOT)))
                    + "'");
  }

  List<Row> rows(Text text, Object... arguments) {
    return Row.of(translate(text, arguments), Style.PLAIN);
  }

  <T> Choice<T> choice(Text label, T value) {
    return new Choice<>(new Row(translate(label)), value);
  }

  /// Shows a menu and runs the entry that the user chooses.
  ///
  /// @return false if the user leaves the menu
  boolean menu(Supplier<Page<Action>> current) throws IOException {
    try {
      Action chosen = choose(current);
      attempt(current.get().title, chosen);
      return chosen != LEAVE;
    } catch (BackException _) {
      return false;
    }
  }

  /// Runs an action. If it fails, shows the error instead of throwing, so that the UI stays open.
  void attempt(String title, Action action) throws IOException {
    try {
      try {
        action.run();
      } catch (IOException | InvalidInputException e) {
        choose(title, Row.of(withMenuLabels(Progress.message(e)), Style.BAD), List.of(Text.BACK));
      }
    } catch (BackException _) {
      // The user went back, so return to the caller's screen.
    }
  }

  /// Shows a page and returns the value that the user chooses. The first choice is preselected.
  ///
  /// @param current supplies the page, and is called several times per second
  <T> T choose(Supplier<Page<T>> current) throws IOException {
    scrolled = 0;
    int selected = 0;
    while (true) {
      Page<T> page = current.get();
      int count = page.choices.size();
      selected = Math.floorMod(selected, count);
      int room = Math.max(1, tty.size().rows() - FRAME_ROWS - Math.min(5, page.text.size() + 1));
      int first = Math.clamp(selected - room / 2, 0, Math.max(0, count - room));
      List<Row> below = new ArrayList<>();
      for (int i = first; i < Math.min(count, first + room); i++) {
        Row row = page.choices.get(i).row;
        below.add(
            i == selected
                ? new Row("> " + row.text(), Style.SELECTED)
                : new Row("  " + row.text(), row.style()));
      }
      String keys =
          translate(Text.KEYS_CHOOSE) + (count > room ? "  " + (selected + 1) + "/" + count : "");
      switch (show(page.title, page.text, page.showsEnd, below, keys)) {
        case Tty.UP -> selected--;
        case Tty.DOWN -> selected++;
        case Tty.ENTER -> {
          return page.choices.get(selected).value;
        }
        case Tty.ESCAPE -> throw new BackException();
        default -> {}
      }
    }
  }

  /// Shows the end of `text` with `answers` below it, and returns the chosen answer.
  Text choose(String title, List<Row> text, List<Text> answers) throws IOException {
    Text chosen =
        choose(
            () ->
                new Page<>(
                    title,
                    text,
                    true,
                    answers.stream().map(answer -> choice(answer, answer)).toList()));
    if (chosen == Text.BACK) {
      throw new BackException();
    }
    return chosen;
  }

  /// Asks the user for confirmation. Returns if the user confirms, and otherwise throws
  /// [BackException]. Cancel is preselected, so pressing only Enter does not confirm.
  void confirm(String title, List<Row> text, Text yes) throws IOException {
    if (!choose(
        () ->
            new Page<>(
                title, text, false, List.of(choice(Text.CANCEL, false), choice(yes, true))))) {
      throw new BackException();
    }
  }

  /// @param proposal the default answer, used if the user types nothing
  String ask(String title, Text question, String proposal, Check check) throws IOException {
    List<Row> text = new ArrayList<>(rows(question));
    String typed = "";
    while (true) {
      typed = edit(title, text, proposal.isEmpty() ? "> " : "[" + proposal + "] > ", typed, false);
      String answer = typed.isBlank() ? proposal : typed.strip();
      String mistake = check.mistake(answer);
      if (mistake == null) {
        return answer;
      }
      text = new ArrayList<>(rows(question));
      text.addAll(Row.of(mistake, Style.BAD));
    }
  }

  /// Prompts for an existing file or folder. Returns null if the user enters nothing.
  @Nullable Path askPath(String title, Text question, boolean isNeeded) throws IOException {
    String answer =
        ask(
            title,
            question,
            "",
            given ->
                (given.isEmpty() ? !isNeeded : file(given).exists())
                    ? null
                    : translate(Text.NO_SUCH_FILE, given));
    return answer.isEmpty() ? null : file(answer).toPath().toAbsolutePath().normalize();
  }

  private static File file(String typed) {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return new File(typed.startsWith("~/") ? home + typed.substring(1) : typed);
  }

  String askSecret(String title, Text question) throws IOException {
    return edit(title, rows(question), "> ", "", true);
  }

  private String edit(
      String title, List<Row> text, String prompt, String initialText, boolean isSecret)
      throws IOException {
    scrolled = 0;
    String typed = initialText;
    while (true) {
      String line = prompt + (isSecret ? "*".repeat(typed.length()) : typed) + "_";
      var field =
          new Row(line.substring(Math.max(0, line.length() - tty.size().columns())), Style.STRONG);
      String key = show(title, text, true, List.of(field), translate(Text.KEYS_ASK));
      switch (key) {
        case Tty.ENTER -> {
          return typed;
        }
        case Tty.ESCAPE -> throw new BackException();
        case Tty.BACKSPACE -> typed = typed.replaceFirst(".$", "");
        case Tty.CTRL_U -> typed = "";
        default -> typed += key.matches("\\P{Cc}") && typed.length() < ANSWER_CHARS_MAX ? key : "";
      }
    }
  }

  /// Shows the end of a growing text until `until` returns true.
  void follow(String title, Supplier<List<Row>> text, boolean mayLeave, BooleanSupplier until)
      throws IOException {
    scrolled = 0;
    List<Row> below =
        mayLeave ? List.of(new Row("> " + translate(Text.BACK), Style.SELECTED)) : List.of();
    while (!until.getAsBoolean()) {
      String key =
          show(
              title,
              text.get(),
              true,
              below,
              translate(mayLeave ? Text.KEYS_CHOOSE : Text.KEYS_WAIT));
      if (mayLeave && (key.equals(Tty.ENTER) || key.equals(Tty.ESCAPE))) {
        throw new BackException();
      }
    }
  }

  /// Draws the screen, and returns the next key.
  private String show(String title, List<Row> text, boolean showsEnd, List<Row> below, String keys)
      throws IOException {
    Tty.Size size = tty.size();
    if (size.columns() < COLUMNS_MIN || size.rows() < ROWS_MIN) {
      tty.draw(wrap(rows(Text.TOO_SMALL, COLUMNS_MIN, ROWS_MIN), size.columns()));
      var _ = tty.key(); // ignore keys while the choices are not visible
      return Tty.NONE;
    }
    List<Row> all = wrap(text, size.columns());
    int room = Math.clamp(size.rows() - FRAME_ROWS - below.size() - 1, 0, all.size());
    int hidden = all.size() - room;
    scrolled = Math.clamp(scrolled, 0, hidden);
    int first = showsEnd ? hidden - scrolled : scrolled;

    List<Row> screen =
        new ArrayList<>(List.of(new Row("Relais | " + title, Style.TITLE), new Row("")));
    screen.addAll(all.subList(first, first + room));
    if (!all.isEmpty()) {
      screen.add(
          new Row(
              hidden == 0 ? "" : translate(Text.KEYS_SCROLL, first + 1, first + room, all.size()),
              Style.TITLE));
    }
    screen.addAll(below);
    while (screen.size() < size.rows() - 1) {
      screen.add(new Row(""));
    }
    screen.add(new Row(keys));
    tty.draw(screen);

    String key = tty.key();
    int forward = showsEnd ? -room : room;
    switch (key) {
      case Tty.LEFT, Tty.PAGE_UP -> scrolled -= forward;
      case Tty.RIGHT, Tty.PAGE_DOWN -> scrolled += forward;
      default -> {}
    }
    return key;
  }

  private static List<Row> wrap(List<Row> rows, int columns) {
    List<Row> all = new ArrayList<>();
    for (Row row : rows) {
      String rest = row.text();
      while (rest.length() > columns) {
        int space = rest.lastIndexOf(' ', columns);
        all.add(new Row(rest.substring(0, space > 0 ? space : columns), row.style()));
        rest = rest.substring(space > 0 ? space + 1 : columns);
      }
      all.add(rest.equals(row.text()) ? row : new Row(rest, row.style()));
    }
    return all;
  }
}
