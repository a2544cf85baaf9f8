package io.relais.systemtests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.relais.formats.tls.ServerDefaults;
import io.relais.node.Node;
import io.relais.storage.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the allowed dependencies between modules, which follow the table in ARCHITECTURE.md.
@Tag("repository")
class ModulesTest {
  /// The packages that make up the broker without any plugins.
  private static final String[] KERNEL = {
    "protocol",
    "formats",
    "runtime",
    "spi",
    "api",
    "storage",
    "cluster",
    "broker",
    "rules",
    "rest",
    "connectors",
    "node"
  };

  private static final Map<String, List<String>> MAY_USE =
      Map.ofEntries(
          mayUse("protocol"),
          mayUse("formats"),
          mayUse("spi"),
          mayUse("runtime", "formats", "api"),
          mayUse("api"),
          mayUse("storage", "formats", "protocol", "spi"),
          mayUse("cluster", "runtime", "protocol", "storage"),
          mayUse("broker", "spi", "runtime", "api", "formats", "protocol", "storage", "cluster"),
          mayUse("rules", "runtime", "spi", "formats", "protocol", "storage", "cluster"),
          mayUse(
              "connectors",
              "runtime",
              "spi",
              "formats",
              "protocol",
              "storage",
              "cluster",
              "broker",
              "rules"),
          mayUse(
              "rest",
              "api",
              "spi",
              "runtime",
              "formats",
              "protocol",
              "storage",
              "cluster",
              "broker",
              "rules"),
          mayUse("node", KERNEL),
          mayUse("plugins", KERNEL),
          mayUse("features", KERNEL),
          mayUse("admin", KERNEL),
          mayUse(
              "server",
              Stream.concat(Stream.of(KERNEL), Stream.of("plugins", "admin"))
                  .toArray(String[]::new)),
          mayUse("manager", "formats", "api"),
          mayUse(
              "cli",
              "spi",
              "formats",
              "protocol",
              "runtime.settings",
              "broker.settings",
              "node",
              "server",
              "manager",
              "api"));

  private static Map.Entry<String, List<String>> mayUse(String module, String... others) {
    return Map.entry(module, List.of(others));
  }

  static List<String> modules() {
    return MAY_USE.keySet().stream().sorted().toList();
  }

  @Test
  void each_class_belongs_to_a_module_with_declared_dependencies() {
    var found = new TreeSet<String>();

    for (JavaClass type : Product.CLASSES) {
      found.add(type.getPackageName().split("\\.", -1)[2]);
    }

    assertThat(found).as("a new module gets a line in MAY_USE").isEqualTo(Set.copyOf(modules()));
  }

  @ParameterizedTest
  @MethodSource("modules")
  void a_module_depends_only_on_the_modules_below_it(String module) {
    List<String> known = new ArrayList<>(MAY_USE.get(module));
    known.add(module);
    String[] packages =
        known.stream().map(name -> "io.relais." + name + "..").toArray(String[]::new);

    var rule =
        noClasses()
            .that()
            .resideInAPackage("io.relais." + module + "..")
            .should()
            .dependOnClassesThat(
                resideInAPackage("io.relais..").and(not(resideInAnyPackage(packages))));

    rule.check(Product.CLASSES);
  }

  @Test
  void the_kernel_depends_on_no_plugin_and_no_plugin_library() {
    var rule =
        noClasses()
            .that()
            .resideInAnyPackage(
                Stream.of(KERNEL).map(name -> "io.relais." + name + "..").toArray(String[]::new))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "io.relais.plugins..",
                "io.relais.features..",
                "io.relais.admin..",
                "org.rocksdb..",
                "org.apache..",
                "org.duckdb..",
                "java.sql..",
                "com.rabbitmq..",
                "redis..",
                "com.unboundid..",
                "com.dashjoin..",
                "com.networknt..",
                "com.squareup..",
                "org.msgpack..",
                "ch.qos..");

    rule.check(Product.CLASSES);
  }

  @Test
  void the_kernel_names_no_feature() throws IOException {
    Pattern feature =
        Pattern.compile(
            "io\\.relais\\..*(Acme|Oidc|SignOn|Webhook|Telemetry|Sparkplug|Birth|\\.Alarms"
                + "|HomeAssistant|Influx|Rebalanc).*");
    var kernel =
        resideInAnyPackage(
                Stream.of(KERNEL).map(name -> "io.relais." + name + "..").toArray(String[]::new))
            // `io.relais.api` is exempt, because it has the request and response records of all
            // REST endpoints, including the endpoints of plugins
            .and(not(resideInAPackage("io.relais.api..")))
            .or(resideInAPackage("io.relais.admin.."));
    Set<String> found = new TreeSet<>();

    for (JavaClass type : Product.CLASSES.that(kernel)) {
      Stream.concat(
              Stream.of(type),
              type.getDirectDependenciesFromSelf().stream().map(Dependency::getTargetClass))
          .map(named -> feature.matcher(named.getName()))
          .filter(Matcher::matches)
          .forEach(
              match ->
                  found.add(
                      type.getName().replaceAll(".*\\.|\\$.*", "")
                          + " "
                          + match.group(1).replace(".", "")));
    }

    assertThat(found).containsExactlyInAnyOrderElementsOf(Product.exceptions("feature-names.txt"));
  }

  @Test
  void kernel_modules_depend_only_on_other_kernel_modules() throws IOException {
    Pattern artifact = Pattern.compile("<artifactId>relais-([\\w-]+)<");
    try (Stream<Path> modules = Files.list(Product.ROOT.resolve("core"))) {
      for (Path pom :
          modules.map(module -> module.resolve("pom.xml")).filter(Files::exists).toList()) {
        assertThat(artifact.matcher(Files.readString(pom)).results().map(match -> match.group(1)))
            .as("%s", pom)
            .allMatch(name -> Files.exists(Product.ROOT.resolve("core/" + name + "/pom.xml")));
      }
    }
  }

  @Test
  void no_feature_depends_on_the_whole_node() {
    noClasses()
        .that()
        .resideInAPackage("io.relais.features..")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Node.class)
        .because("FeatureContext provides the parts that a feature needs")
        .check(Product.CLASSES);
  }

  @Test
  void no_plugin_depends_on_another() {
    slices()
        .matching("io.relais.plugins.(*)..")
        .should()
        .notDependOnEachOther()
        .check(Product.CLASSES);
  }

  @Test
  void only_the_broker_and_the_cli_depend_on_netty() {
    var rule =
        noClasses()
            .that()
            .resideOutsideOfPackages("io.relais.broker..", "io.relais.cli..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    rule.because("it has another name in relais-embedded").check(Product.CLASSES);
  }

  @Test
  void only_the_server_and_the_cli_change_global_jvm_state() {
    var rule =
        noClasses()
            .that()
            .resideOutsideOfPackages("io.relais.server", "io.relais.cli..")
            .and()
            .doNotHaveSimpleName("ServerDefaults")
            .should()
            .callMethod(System.class, "gc")
            .orShould()
            .callMethod(System.class, "setProperty", String.class, String.class)
            .orShould()
            .callMethod(Runtime.class, "addShutdownHook", Thread.class)
            .orShould()
            .callMethod(ServerDefaults.class, "applyToProcess");

    rule.check(Product.CLASSES);
  }

  @Test
  void packages_form_no_cycles() {
    var rule =
        slices()
            .matching("io.relais.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(LayersTest.IN_A_LAYER, LayersTest.SHARED);

    rule.check(Product.CLASSES);
  }

  @Test
  void only_the_cluster_module_accesses_the_state() {
    String store = State.class.getName();

    var rule =
        noClasses()
            .that()
            .resideOutsideOfPackages("io.relais.storage..", "io.relais.cluster..")
            .should()
            .dependOnClassesThat(name(store));

    rule.because("the broker changes and reads the state through Store and Lane")
        .check(Product.CLASSES);
  }

  @Test
  void the_protocol_needs_nothing_but_the_jdk() {
    var rule =
        noClasses()
            .that()
            .resideInAPackage("io.relais.protocol..")
            .should()
            .dependOnClassesThat(
                not(
                    resideInAnyPackage(
                        "io.relais.protocol..", "java..", "org.jspecify.annotations..")));

    rule.check(Product.CLASSES);
  }

  @Test
  void the_state_and_command_ordering_do_not_depend_on_networking() {
    var rule =
        noClasses()
            .that()
            .resideInAnyPackage("io.relais.storage..", "io.relais.cluster..")
            .and()
            .resideOutsideOfPackages("io.relais.cluster.log", "io.relais.cluster.peer")
            .and()
            // exempt, because these classes locate the other nodes on the network
            .haveSimpleNameNotStartingWith("Cluster")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..", "java.net..", "org.apache.ratis..");

    rule.check(Product.CLASSES);
  }

  @Test
  void the_applier_uses_no_clock_and_no_randomness() {
    var rule =
        noClasses()
            .that()
            .resideInAPackage("io.relais.storage..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching(
                "java\\.time\\.(Clock|Instant)|java\\.util\\.(Random|UUID)"
                    + "|java\\.security\\.(?!MessageDigest$|NoSuchAlgorithmException$).*"
                    + "|java\\.util\\.concurrent\\.ThreadLocalRandom");

    rule.because("the same commands at the same log times give the same state on every node")
        .check(Product.CLASSES);
  }
}
