package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that classes are given their clock instead of using the system clock. The exempt classes
/// are listed in `src/test/resources/system-clock`. Do not add classes to those lists.
@Tag("repository")
class SystemClockTest {
  private static final Pattern READING =
      Pattern.compile(
          "java\\.lang\\.System\\.(nanoTime|currentTimeMillis).*|java\\.time\\.\\w+\\.(now\\((java.time.ZoneId)?\\)|system(UTC|DefaultZone)?\\(.*)|java\\.util\\.Date\\.<init>\\(\\)");

  @Test
  void only_the_listed_classes_read_the_system_clock() throws IOException {
    assertThat(usersOf(READING.asMatchPredicate()))
        .containsExactlyInAnyOrderElementsOf(listed("reads.txt"));
  }

  @Test
  void only_the_listed_classes_use_the_system_clock_constant() throws IOException {
    assertThat(usersOf("io.relais.runtime.Clock.SYSTEM"::equals))
        .containsExactlyInAnyOrderElementsOf(listed("wires.txt"));
  }

  private static Set<String> usersOf(Predicate<String> isMember) {
    return Product.CLASSES.stream()
        .filter(
            type ->
                type.getAccessesFromSelf().stream()
                    .anyMatch(access -> isMember.test(access.getTarget().getFullName())))
        .map(type -> type.getName().replaceAll("^io\\.relais\\.|\\$.*", ""))
        .filter(name -> !name.startsWith("runtime."))
        .collect(Collectors.toSet());
  }

  private static List<String> listed(String file) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/system-clock", file)).stream()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }
}
