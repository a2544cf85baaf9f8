package io.relais.systemtests.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.http.HttpSinkSettings;
import io.relais.plugins.http.InfluxSinkSettings;
import io.relais.plugins.kafka.KafkaSinkSettings;
import io.relais.runtime.settings.NewKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that built-in sinks use only the public plugin interface (`io.relais.spi`), so that third
/// parties can write equally capable sinks.
@Tag("repository")
class PublishedInterfaceTest {
  private static final Pattern CLASS_NAME = Pattern.compile("io/relais/[\\w/$]+");

  @ParameterizedTest
  @ValueSource(
      classes = {HttpSinkSettings.class, InfluxSinkSettings.class, KafkaSinkSettings.class})
  void a_sink_and_its_helper_classes_use_only_the_published_interface(Class<?> settings)
      throws IOException {
    String plugin = settings.getPackageName() + ".";
    Set<String> used = new TreeSet<>();
    collect(settings.getName(), plugin, used);
    // `@NewKey` is exempt. It marks settings that older nodes in a cluster do not know, and
    // third-party plugins do not need it.
    used.remove(NewKey.class.getName());

    assertThat(used)
        .contains(settings.getName().replace("Settings", ""))
        .filteredOn(name -> !name.startsWith(plugin) && !name.startsWith("io.relais.spi."))
        .isEmpty();
  }

  @Test
  void the_published_interface_needs_nothing_but_the_jdk() {
    classes()
        .that()
        .resideInAPackage("io.relais.spi..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.relais.spi..", "java..", "javax.net.ssl", "org.jspecify.annotations")
        .check(Product.CLASSES);
  }

  /// Adds `name` and the classes that it uses to `used`, following references within the plugin.
  /// Reads class files, because ArchUnit does not see constants that the compiler has inlined.
  private void collect(String name, String plugin, Set<String> used) throws IOException {
    if (!used.add(name) || !name.startsWith(plugin)) {
      return;
    }
    try (InputStream in = getClass().getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
      Matcher mention =
          CLASS_NAME.matcher(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
      while (mention.find()) {
        collect(mention.group().replace('/', '.'), plugin, used);
      }
    }
  }
}
