package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The JDK's `javap` lists the published packages, and `published-api.txt` records them. Nothing in
/// that file may ever go, and an interface that users implement may get no abstract method.
class PublishedApiTest {
  private static final Path RECORD = Path.of("src/test/resources/published-api.txt");
  private static final String WRITE =
      "./relais test -pl testing/system-tests -am -Dtest=PublishedApiTest -Dsurefire.failIfNoSpecifiedTests=false -Drelais.write=true";
  private static final List<String> MODULES =
      List.of("core/spi", "core/embedded", "testing/junit", "dist/spring-boot-starter");
  private static final Pattern TYPE =
      Pattern.compile("(?m)^(public .*?(?:class|interface) ([\\w.$]+).*) \\{\\n((?:  .*\\n)*)\\}");
  private static final List<String> ONLY_RELAIS_IMPLEMENTS =
      List.of("Batch", "Batch$Entry", "Client", "Source$Context");

  @Test
  void the_published_api_only_grows() throws IOException {
    SortedSet<String> now = signatures();

    assertThat(breaks(Files.readAllLines(RECORD), now)).isEmpty();

    if (Boolean.getBoolean("relais.write")) {
      Files.write(RECORD, now);
    }
    assertThat(Files.readAllLines(RECORD))
        .as("something new is published for good; if that is meant, run: " + WRITE)
        .containsExactlyElementsOf(now);
  }

  @Test
  void a_removed_method_and_a_new_abstract_one_are_breaks() {
    List<String> before =
        List.of("spi.Sink: public interface spi.Sink", "spi.Sink: public default void gone();");
    Set<String> now =
        Set.of(
            before.getFirst(),
            "spi.Sink: public abstract void must();",
            "spi.Sink: public default void may();",
            "spi.New: public abstract void run();");

    assertThat(breaks(before, now))
        .containsExactlyInAnyOrder(
            "gone: spi.Sink: public default void gone();",
            "users must implement: spi.Sink: public abstract void must();");
  }

  private static List<String> breaks(List<String> before, Set<String> now) {
    Set<String> types =
        before.stream()
            .filter(line -> !line.contains("Annotation"))
            .filter(line -> line.contains(" interface "))
            .map(PublishedApiTest::typeOf)
            .collect(Collectors.toCollection(HashSet::new));
    ONLY_RELAIS_IMPLEMENTS.forEach(name -> types.remove("spi." + name));
    return Stream.concat(
            before.stream().filter(line -> !now.contains(line)).map(line -> "gone: " + line),
            now.stream()
                .filter(
                    line ->
                        line.contains(" abstract ")
                            && types.contains(typeOf(line))
                            && !before.contains(line))
                .map(line -> "users must implement: " + line))
        .toList();
  }

  private static String typeOf(String line) {
    return line.substring(0, line.indexOf(':'));
  }

  private static SortedSet<String> signatures() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-protected"));
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(Product.ROOT.resolve(module + "/target/classes"))) {
        files.map(Path::toString).filter(file -> file.endsWith(".class")).forEach(arguments::add);
      }
    }
    var text = new StringWriter();
    int code =
        ToolProvider.findFirst("javap")
            .orElseThrow()
            .run(new PrintWriter(text), new PrintWriter(text), arguments.toArray(String[]::new));
    assertThat(code).as(text.toString()).isZero();
    SortedSet<String> all = new TreeSet<>();
    TYPE.matcher(text.toString().replaceAll("io\\.relais\\.|java\\.lang\\.", ""))
        .results()
        .forEach(
            type ->
                Stream.concat(Stream.of(type.group(1)), type.group(3).lines())
                    .forEach(line -> all.add(type.group(2) + ": " + line.strip())));
    return all;
  }
}
