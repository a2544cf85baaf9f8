package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the names and links in the documentation exist, because unchecked documents go
/// stale.
@Tag("repository")
class DocumentsTest {
  private static final Pattern FENCE = Pattern.compile("(?ms)^```.*?^```");
  private static final Pattern SPAN = Pattern.compile("`([^`\n]+)`");

  /// Matches `Type` or `Type.member`. All-uppercase words do not match, because they are packet
  /// names or constants.
  private static final Pattern NAME =
      Pattern.compile("([A-Z]\\w*[a-z]\\w*)((?:\\.[A-Za-z_]\\w*)*)(?:\\(\\))?");

  private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]*)(?:#([^)]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern DIARY =
      Pattern.compile(
          "(?i)\\bno longer\\b|\\bearlier runs?\\b|\\bour goal\\b|\\b20\\d\\d-\\d\\d-\\d\\d\\b");
  private static final Pattern PAGE_IN_CODE = Pattern.compile("\\bdocs/[\\w./-]+\\.md");
  private static final Pattern DEPENDENCY =
      Pattern.compile("(?s)<dependency>.*?<groupId>([^<]+)</groupId>");

  static List<Path> documents() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> top = Files.list(Product.ROOT);
        Stream<Path> docs = Files.walk(Product.ROOT.resolve("docs"))) {
      Stream<Path> others =
          Stream.of("testing/benchmarks/README.md", "testing/system-tests/README.md")
              .map(Product.ROOT::resolve);
      Stream.concat(Stream.concat(top, docs), others)
          .filter(path -> path.toString().endsWith(".md"))
          .map(Product.ROOT::relativize)
          .sorted()
          .forEach(found::add);
    }
    return found;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ARCHITECTURE.md",
        "CONTRIBUTING.md",
        "docs/internals/checklists.md",
        "docs/internals/cluster.md",
        "docs/internals/concurrency.md",
        "docs/internals/paths.md",
        "docs/internals/releases.md",
        "docs/internals/vocabulary.md"
      })
  void quoted_types_and_members_exist(String document) throws IOException {
    List<String> quoted = new ArrayList<>();
    List<String> unknown = new ArrayList<>();

    Matcher spans = SPAN.matcher(FENCE.matcher(read(Path.of(document))).replaceAll(""));
    while (spans.find()) {
      Matcher name = NAME.matcher(spans.group(1));
      if (name.matches()) {
        quoted.add(name.group());
        if (!exists(name.group(1), name.group(2))) {
          unknown.add(name.group());
        }
      }
    }

    assertThat(quoted).as("names that %s quotes", document).isNotEmpty();
    assertThat(unknown).as("names in %s that no class has", document).isEmpty();
  }

  /// The simple names of the types that the program depends on, including JDK and library types.
  private static final Set<String> FOREIGN = foreign();

  /// The source file names of all modules. They are used to find types that are not part of the
  /// program, such as tests and test tools.
  private static final Set<String> SOURCES = sources();

  private static boolean exists(String type, String members) {
    List<JavaClass> candidates =
        Product.CLASSES.stream().filter(found -> found.getSimpleName().equals(type)).toList();
    if (candidates.isEmpty()) {
      return members.isEmpty() && (FOREIGN.contains(type) || SOURCES.contains(type + ".java"));
    }
    String[] path = members.isEmpty() ? new String[0] : members.substring(1).split("\\.");
    return candidates.stream().anyMatch(candidate -> has(candidate, path, 0));
  }

  private static boolean has(JavaClass type, String[] path, int at) {
    if (at == path.length) {
      return true;
    }
    String next = path[at];
    if (at == path.length - 1
        && type.getAllMembers().stream().map(JavaMember::getName).anyMatch(next::equals)) {
      return true;
    }
    String nested = type.getName() + "$" + next;
    return Product.CLASSES.contain(nested) && has(Product.CLASSES.get(nested), path, at + 1);
  }

  private static Set<String> foreign() {
    Set<String> names = new HashSet<>();
    for (JavaClass type : Product.CLASSES) {
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        names.add(dependency.getTargetClass().getBaseComponentType().getSimpleName());
      }
    }
    return names;
  }

  private static Set<String> sources() {
    Set<String> names = new HashSet<>();
    try (Stream<Path> modules = Files.walk(Product.ROOT, 2)) {
      for (Path module : modules.map(folder -> folder.resolve("src")).toList()) {
        if (Files.isDirectory(module)) {
          try (Stream<Path> files = Files.walk(module)) {
            files.map(file -> file.getFileName().toString()).forEach(names::add);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return names;
  }

  @ParameterizedTest
  @MethodSource("documents")
  void links_lead_to_files_and_headings(Path document) throws IOException {
    Path file = Product.ROOT.resolve(document);
    List<String> broken = new ArrayList<>();

    Matcher links = LINK.matcher(FENCE.matcher(read(document)).replaceAll(""));
    while (links.find()) {
      String target = links.group(1);
      String anchor = links.group(2);
      if (target.contains("://")) {
        continue;
      }
      Path page = target.isEmpty() ? file : file.resolveSibling(target);
      if (!Files.exists(page) || anchor != null && !anchors(page).contains(anchor)) {
        broken.add(links.group());
      }
    }

    assertThat(broken).as("links of %s that lead nowhere", document).isEmpty();
  }

  /// Returns the anchors of the page's headings, as GitHub generates them.
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(FENCE.matcher(Files.readString(page)).replaceAll(""))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(title -> title.replaceAll("[^\\p{L}\\d _-]", "").replace(' ', '-'))
        .toList();
  }

  @Test
  void the_indexes_have_every_page_and_every_decision() throws IOException {
    List<Path> indexes =
        Stream.of("docs", "docs/internals", "docs/decisions")
            .map(folder -> Path.of(folder, "README.md"))
            .toList();
    List<Path> missing = new ArrayList<>(documents());
    missing.remove(Path.of("README.md"));
    missing.removeAll(indexes);

    for (Path index : indexes) {
      LINK.matcher(read(index))
          .results()
          .forEach(link -> missing.remove(index.resolveSibling(link.group(1)).normalize()));
    }

    assertThat(missing).isEmpty();
  }

  private static boolean isDecision(Path document) {
    return document.startsWith("docs/decisions") && !document.endsWith("README.md");
  }

  /// Skips code examples, which may contain dates, the changelog's table of releases, and the rows
  /// of the conformance page, which quote the standards.
  @ParameterizedTest
  @MethodSource("documents")
  void no_page_contains_dates_or_project_history(Path document) throws IOException {
    String prose =
        SPAN.matcher(FENCE.matcher(read(document)).replaceAll(""))
            .replaceAll("")
            .replaceAll("(?m)^\\| (\\d+\\.\\d+\\.\\d+|Preview \\d) \\| [\\d-]+ \\|", "")
            .replaceAll("(?m)^(    |\\| (v3:)?MQ).*", "");

    assertThat(DIARY.matcher(prose).results().map(MatchResult::group)).isEmpty();
  }

  @Test
  void pages_mentioned_in_messages_and_comments_exist() throws IOException {
    String found =
        Commands.run(
            "grep",
            "-rhI",
            "--exclude-dir=target",
            "--exclude-dir=node_modules",
            "--exclude-dir=.git",
            "--exclude-dir=releases",
            "docs/",
            Product.ROOT.toString());

    List<String> pages =
        PAGE_IN_CODE.matcher(found).results().map(MatchResult::group).distinct().toList();

    assertThat(pages).isNotEmpty().allMatch(page -> Files.exists(Product.ROOT.resolve(page)));
  }

  @Test
  void each_dependency_has_a_decision_record() throws IOException {
    var records = new StringBuilder();
    for (Path document : documents()) {
      if (document.startsWith("docs/decisions")) {
        records.append(read(document));
      }
    }
    Set<String> groups = new TreeSet<>();
    try (Stream<Path> modules = Files.walk(Product.ROOT, 2)) {
      for (Path pom : modules.map(folder -> folder.resolve("pom.xml")).toList()) {
        if (Files.exists(pom)) {
          Matcher dependencies = DEPENDENCY.matcher(Files.readString(pom));
          while (dependencies.find()) {
            groups.add(dependencies.group(1));
          }
        }
      }
    }
    groups.remove("io.relais");

    var unrecorded = groups.stream().filter(group -> records.indexOf("`" + group) < 0).toList();

    assertThat(groups).contains("io.netty", "org.slf4j");
    assertThat(unrecorded).as("dependencies that no record in docs/decisions names").isEmpty();
  }

  @Test
  void each_decision_record_has_a_number_of_its_own() throws IOException {
    List<String> numbers =
        documents().stream()
            .filter(DocumentsTest::isDecision)
            .map(record -> record.getFileName().toString().substring(0, 4))
            .toList();

    assertThat(numbers)
        .isNotEmpty()
        .doesNotHaveDuplicates()
        .allMatch(number -> number.matches("\\d+"));
  }

  private static String read(Path document) throws IOException {
    return Files.readString(Product.ROOT.resolve(document));
  }
}
