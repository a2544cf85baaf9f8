package io.relais.cli.screens;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Controls the whole terminal: reads single keys and draws rows of text. Ctrl-C still sends a
/// signal, so it terminates the manager and its child processes, as it does for a CLI command.
///
/// Owner: the UI thread. Output is synchronized, because the shutdown hook calls [#end].
final class Tty {
  static final String NONE = "";
  static final String UP = "\033[A";
  static final String DOWN = "\033[B";
  static final String RIGHT = "\033[C";
  static final String LEFT = "\033[D";
  static final String PAGE_UP = "\033[5~";
  static final String PAGE_DOWN = "\033[6~";
  static final String ENTER = "\n";
  static final String ESCAPE = "\033";
  static final String BACKSPACE = "\177";
  static final String CTRL_U = "\025";

  /// Switches to the alternate screen, hides the cursor and disables line wrapping. [#GIVE_BACK]
  /// reverts these changes.
  private static final String TAKE = "\033[?1049h\033[?25l\033[?7l";

  private static final String GIVE_BACK = "\033[0m\033[?7h\033[?25h\033[?1049l";
  private static final Pattern KEY = Pattern.compile("(?s)\033[\\[O][0-?]*[@-~]|.");
  private static final Pattern UNFINISHED = Pattern.compile("\033([\\[O][0-?]*)?");
  private static final Pattern INVISIBLE = Pattern.compile("\033\\[[0-9;]*m|[\\p{Cc}\\p{Cf}]");
  private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// Uses UTF-8 instead of ASCII, because Java falls back to ASCII if the locale is not installed,
  /// which is common over SSH.
  private static final Charset CHARSET =
      System.out.charset().equals(StandardCharsets.US_ASCII)
          ? StandardCharsets.UTF_8
          : System.out.charset();

  enum Style {
    PLAIN("0"),
    TITLE("1;36"),
    STRONG("1"),
    SELECTED("7"),
    GOOD("32"),
    WARNING("33"),
    BAD("31");

    private final String code;

    Style(String code) {
      this.code = code;
    }
  }

  /// A row of styled text. Control characters are removed, so that text from a host cannot send
  /// commands to the terminal.
  record Row(String text, Style style) {
    Row {
      text = INVISIBLE.matcher(text.replace('\t', ' ')).replaceAll("");
    }

    Row(String text) {
      this(text, Style.PLAIN);
    }

    static List<Row> of(String lines, Style style) {
      return lines.lines().map(line -> new Row(line, style)).toList();
    }
  }

  record Size(int columns, int rows) {}

  private final InputStream in = new FileInputStream(FileDescriptor.in);
  private final boolean hasColor = System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
  private final String settings;
  private Size size = new Size(80, 24);
  private long nextMeasureNanos = System.nanoTime();
  private String typed = "";
  private List<Row> shown = List.of();
  private boolean isTaken;
  private boolean hasEnded;

  Tty() throws IOException {
    settings = stty("-g");
  }

  synchronized void take() throws IOException {
    if (!hasEnded) {
      isTaken = true;
      stty("-icanon -echo -ixon icrnl susp undef quit undef min 0 time 1".split(" "));
      print(TAKE);
      shown = List.of();
    }
  }

  Size size() throws IOException {
    if (System.nanoTime() - nextMeasureNanos >= 0) {
      Matcher reportedSize = Pattern.compile("([1-9]\\d*) ([1-9]\\d*)").matcher(stty("size"));
      // keep the previous size if stty reports `0 0`, as it does on a serial line
      if (reportedSize.matches()) {
        var now =
            new Size(
                Integer.parseInt(reportedSize.group(2)), Integer.parseInt(reportedSize.group(1)));
        shown = now.equals(size) ? shown : List.of();
        size = now;
      }
      nextMeasureNanos = System.nanoTime() + MEASURE_NANOS;
    }
    return size;
  }

  /// Redraws only the rows that have changed, so that the user can select and copy the other rows.
  synchronized void draw(List<Row> rows) {
    var out = new StringBuilder();
    List<Row> all = new ArrayList<>();
    for (int i = 0; i < size.rows; i++) {
      Row row = i < rows.size() ? rows.get(i) : new Row("");
      all.add(row);
      if (i >= shown.size() || !row.equals(shown.get(i))) {
        String text = row.text.stripTrailing();
        text = text.length() > size.columns ? text.substring(0, size.columns - 1) + ">" : text;
        out.append("\033[").append(i + 1).append(";1H\033[K");
        out.append(hasColor ? "\033[" + row.style.code + "m" + text + "\033[0m" : text);
      }
    }
    shown = all;
    if (isTaken) {
      print(out.toString());
    }
  }

  /// Returns the next character or escape sequence, or [#NONE] if no key arrives within a tenth of
  /// a second.
  String key() throws IOException {
    if (typed.isEmpty()) {
      read();
    }
    if (UNFINISHED.matcher(typed).matches()) {
      read();
    }
    Matcher first = KEY.matcher(typed);
    if (!first.lookingAt()) {
      return NONE;
    }
    typed = typed.substring(first.end());
    return first.group().replace("\033O", "\033[").replace("\b", BACKSPACE);
  }

  private void read() throws IOException {
    byte[] bytes = new byte[4_096];
    typed += new String(bytes, 0, Math.max(0, in.read(bytes)), CHARSET);
  }

  /// Restores the terminal, and then prints `lines`.
  synchronized void giveBack(String lines) throws IOException {
    if (isTaken) {
      isTaken = false;
      print(GIVE_BACK + (lines.isEmpty() ? "" : lines + "\n"));
      stty(settings);
    }
  }

  /// Like [#giveBack], but permanent: later calls to [#take] have no effect.
  synchronized void end(String lines) throws IOException {
    hasEnded = true;
    giveBack(lines);
  }

  private static void print(String text) {
    System.out.writeBytes(text.getBytes(CHARSET));
    System.out.flush();
  }

  /// Runs `stty` and returns its output. Retries on failure, because Ctrl-C also kills an `stty`
  /// that happens to be running.
  private static String stty(String... arguments) throws IOException {
    var program =
        new ProcessBuilder(Stream.concat(Stream.of("stty"), Stream.of(arguments)).toList())
            .redirectInput(ProcessBuilder.Redirect.INHERIT)
            .redirectErrorStream(true);
    String outputText = "";
    for (int attempt = 0; attempt < 3; attempt++) {
      try {
        Process process = program.start();
        try (var output = process.inputReader()) {
          outputText = String.join("\n", output.lines().toList()).strip();
        }
        if (process.onExit().join().exitValue() == 0) {
          return outputText;
        }
      } catch (IOException e) {
        outputText = String.valueOf(e.getMessage());
      }
    }
    throw new IOException(
        "Cannot control this terminal with stty ("
            + outputText
            + "). Use the commands in `relais manager --help`");
  }
}
