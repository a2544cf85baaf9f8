package io.relais.systemtests.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.testkit.Conforms;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;

/// Links the normative statements of the MQTT standards to the tests that verify them and the
/// classes that implement them.
///
/// Owner: the thread that loads the ledger. It is not changed afterwards.
final class Ledger {
  private static final Pattern MARK =
      Pattern.compile("(v3: ?\\[?)?(MQTT-\\d+\\.\\d+\\.\\d+-\\d+|MQIsdp-\\d+)");

  /// An MQTT standard, with the file that lists its statements and the prefix of their IDs.
  private record Standard(String title, String file, String prefix) {}

  private static final List<Standard> STANDARDS =
      List.of(
          new Standard("MQTT 5.0", "mqtt-5.0.tsv", ""),
          new Standard("MQTT 3.1.1", "mqtt-3.1.1.tsv", "v3:"),
          new Standard("MQTT 3.1", "mqtt-3.1.tsv", ""));

  /// @param id the ID as written in code references and annotations, with the prefix `v3:` for
  ///   3.1.1
  /// @param obliged who must comply: `server`, `client` or `both`
  /// @param test how to test the statement on a server, or `n/a` followed by the reason why that is
  ///   impossible
  record Statement(String id, String obliged, String packet, String paraphrase, String test) {
    boolean obligesServer() {
      return !obliged.equals("client");
    }

    boolean mayBeWaived() {
      return test.startsWith("n/a");
    }
  }

  final Path root;
  final Map<String, List<Statement>> standards = new LinkedHashMap<>();
  final SortedMap<String, Statement> statements = new TreeMap<>();

  /// The tests that cite each statement of the MQTT standards, by statement ID. Each test is given
  /// as `ClassName.method_name`.
  final SortedMap<String, SortedSet<String>> tests = new TreeMap<>();

  /// Methods that have `@Conforms` but are not tests.
  final List<String> notTests = new ArrayList<>();

  /// The product classes whose source cites each statement, by statement ID.
  final SortedMap<String, SortedSet<String>> marks = new TreeMap<>();

  /// The reason why a statement has no test, by statement ID.
  final Map<String, String> waivers = new LinkedHashMap<>();

  /// The IDs of statements whose tests have not been written yet.
  final SortedSet<String> missing = new TreeSet<>();

  Ledger() {
    root = root();
    for (Standard standard : STANDARDS) {
      List<Statement> list = new ArrayList<>();
      for (String line : lines(standard.file)) {
        String[] cells = line.split("\t", -1);
        if (cells.length != 5) {
          throw new IllegalStateException(
              "%s: a line has 5 cells, not %d: %s".formatted(standard.file, cells.length, line));
        }
        Statement statement =
            new Statement(standard.prefix + cells[0], cells[1], cells[2], cells[3], cells[4]);
        list.add(statement);
        if (statements.put(statement.id, statement) != null) {
          throw new IllegalStateException(standard.file + ": twice " + statement.id);
        }
      }
      standards.put(standard.title, list);
    }
    for (String line : lines("waivers.tsv")) {
      String[] cells = line.split("\t", 2);
      waivers.put(cells[0], cells[1]);
    }
    missing.addAll(lines("missing.txt"));
    findTests();
    findMarks();
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    for (Path p = here; p != null; p = p.getParent()) {
      if (Files.exists(p.resolve("mvnw"))) {
        return p;
      }
    }
    throw new IllegalStateException("no mvnw in " + here + " or above: where is the repository?");
  }

  private static List<String> lines(String file) {
    try (InputStream in = Ledger.class.getResourceAsStream("/spec/" + file)) {
      if (in == null) {
        throw new IllegalStateException("no resource /spec/" + file);
      }
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void findTests() {
    try {
      Path classes =
          Path.of(Ledger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      for (Path file : files(classes, ".class")) {
        String name = classes.relativize(file).toString().replace('/', '.');
        Class<?> type =
            Class.forName(
                name.substring(0, name.length() - ".class".length()),
                false,
                Ledger.class.getClassLoader());
        for (Method method : type.getDeclaredMethods()) {
          Conforms conforms = method.getAnnotation(Conforms.class);
          if (conforms == null) {
            continue;
          }
          String place = type.getSimpleName() + "." + method.getName();
          if (!AnnotationSupport.isAnnotated(method, Testable.class)) {
            notTests.add(place);
          }
          for (String id : conforms.value()) {
            tests.computeIfAbsent(id, _ -> new TreeSet<>()).add(place);
          }
        }
      }
    } catch (URISyntaxException | ClassNotFoundException e) {
      throw new IllegalStateException("the test classes cannot be read", e);
    }
  }

  private void findMarks() {
    for (String module : modules()) {
      Path sources = root.resolve(module).resolve("src/main/java");
      // The test kit's source cites statements of the MQTT standards too, but implements none.
      if (module.equals("testing/testkit") || !Files.isDirectory(sources)) {
        continue;
      }
      for (Path file : files(sources, ".java")) {
        Matcher mark = MARK.matcher(read(file));
        String name = file.getFileName().toString().replace(".java", "");
        while (mark.find()) {
          String id = (mark.group(1) == null ? "" : "v3:") + mark.group(2);
          marks.computeIfAbsent(id, _ -> new TreeSet<>()).add(name);
        }
      }
    }
  }

  private List<String> modules() {
    List<String> modules = new ArrayList<>();
    Matcher module =
        Pattern.compile("<module>(.*?)</module>").matcher(read(root.resolve("pom.xml")));
    while (module.find()) {
      modules.add(module.group(1));
    }
    return modules;
  }

  private static List<Path> files(Path under, String suffix) {
    try (Stream<Path> all = Files.walk(under)) {
      return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the IDs of the MQTT statements that apply to servers and have neither a test nor a
  /// recorded reason for having no test.
  SortedSet<String> untested() {
    SortedSet<String> untested = new TreeSet<>();
    for (Statement statement : statements.values()) {
      if (statement.obligesServer()
          && !tests.containsKey(statement.id)
          && !waivers.containsKey(statement.id)) {
        untested.add(statement.id);
      }
    }
    return untested;
  }

  Path page() {
    return root.resolve("docs/conformance.md");
  }

  Path missingFile() {
    return root.resolve("testing/system-tests/src/test/resources/spec/missing.txt");
  }

  String missingText(Collection<String> ids) {
    StringBuilder text = new StringBuilder();
    text.append("# Statements that oblige a server and whose tests are still to be written. ");
    text.append("This list only shrinks: the ledger refuses an id here that has a test.\n");
    ids.forEach(id -> text.append(id).append('\n'));
    return text.toString();
  }

  /// Returns the full text of docs/conformance.md.
  String render() {
    StringBuilder page = new StringBuilder();
    page.append(
        """
        # Conformance

        This page lists the requirements of the MQTT standards, with the tests that verify them and the classes that implement them. \
        The requirements are paraphrased, and the text of the standards takes precedence.

        Each requirement applies to the server, the client or both. \
        Tests of client requirements check how Relais responds to a client that violates them.

        This page is generated from the requirement lists, the `@Conforms` annotations on tests and the requirement IDs in the source code. \
        """);
    page.append("To regenerate it, run `").append(ConformanceLedgerTest.WRITE).append("`.\n\n");
    page.append("| standard | all requirements | server requirements | tested | waived |");
    page.append(" missing | client requirements tested |\n|---|---|---|---|---|---|---|\n");
    SortedSet<String> untested = untested();
    standards.forEach(
        (title, list) -> {
          var servers = list.stream().filter(Statement::obligesServer).toList();
          long tested = servers.stream().filter(s -> tests.containsKey(s.id)).count();
          long waived = servers.stream().filter(s -> waivers.containsKey(s.id)).count();
          long open = servers.stream().filter(s -> untested.contains(s.id)).count();
          long clients =
              list.stream().filter(s -> !s.obligesServer() && tests.containsKey(s.id)).count();
          page.append(
              "| %s | %d | %d | %d | %d | %d | %d of %d |%n"
                  .formatted(
                      title,
                      list.size(),
                      servers.size(),
                      tested,
                      waived,
                      open,
                      clients,
                      list.size() - servers.size()));
        });
    page.append("\n## Waivers\n\nThe following server requirements have no test.\n\n");
    page.append("| ID | requirement | reason |\n|---|---|---|\n");
    waivers.forEach(
        (id, reason) -> {
          Statement statement = statements.get(id);
          String says = statement == null ? "?" : statement.paraphrase;
          page.append("| %s | %s | %s |%n".formatted(id, cell(says), cell(reason)));
        });
    standards.forEach(
        (title, list) -> {
          page.append("\n## ").append(title).append("\n\n");
          page.append("| ID | applies to | requirement | tests | code |\n|---|---|---|---|---|\n");
          for (Statement s : list) {
            page.append(
                "| %s | %s | %s | %s | %s |%n"
                    .formatted(s.id, s.obliged, cell(s.paraphrase), tested(s, untested), code(s)));
          }
        });
    return page.toString();
  }

  private String tested(Statement statement, SortedSet<String> untested) {
    if (tests.containsKey(statement.id)) {
      return String.join("<br>", tests.getOrDefault(statement.id, new TreeSet<>()));
    }
    return waivers.containsKey(statement.id)
        ? "waived"
        : untested.contains(statement.id) ? "**missing**" : "";
  }

  private String code(Statement statement) {
    return String.join(", ", marks.getOrDefault(statement.id, new TreeSet<>()));
  }

  private static String cell(String text) {
    return text.replace("|", "\\|").replace("<", "&lt;");
  }
}
