package io.relais.systemtests.releases;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiConstructor;
import japicmp.model.JApiMethod;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javassist.CtBehavior;
import javassist.Modifier;

/// Uses japicmp to find changes that would stop a program written for a release from compiling or
/// linking.
final class JavaBreaks {
  /// Matches the changes that japicmp reports but that cannot break a program. Programs call the
  /// `spi` interfaces listed here but do not implement them, so these may gain abstract methods.
  private static final Pattern HARMLESS =
      Pattern.compile(
          "java spi\\.(Batch|Batch\\$Entry|Client|Source\\$Context) .*: METHOD_ADDED_TO_INTERFACE"
              + "|java spi\\.toolkit\\.(Toolkit|HttpSender|HttpSender\\$Response|ServerAddress|SinkRecord) .*: METHOD_ADDED_TO_INTERFACE");

  private JavaBreaks() {}

  /// @param now all classes of a build
  /// @return lines like `java spi.Sink close(): METHOD_REMOVED`
  static SortedSet<String> between(Path baseline, JavaApi now) throws IOException {
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    List<String> libraries =
        List.of(System.getProperty("java.class.path").split(File.pathSeparator));
    options.setOldClassPath(libraries);
    options.setNewClassPath(libraries);
    var before =
        new JApiCmpArchive(Files.readAllBytes(baseline.resolve(JavaApi.RECORDED)), "1", "before");
    var after = new JApiCmpArchive(now.published().jar(), "2", "after");

    SortedSet<String> breaks = new TreeSet<>();
    for (JApiClass type : new JarArchiveComparator(options).compare(before, after)) {
      String name = "java " + type.getFullyQualifiedName().replace("io.relais.", "");
      if (type.getChangeStatus() == JApiChangeStatus.REMOVED) {
        breaks.add(name + ": " + JApiCompatibilityChangeType.CLASS_REMOVED);
      } else if (type.getChangeStatus() != JApiChangeStatus.NEW) {
        add(name, type, breaks);
        add(name, type.getSuperclass(), breaks);
        type.getInterfaces()
            .forEach(
                superinterface ->
                    add(
                        name + " " + superinterface.getFullyQualifiedName(),
                        superinterface,
                        breaks));
        type.getFields().forEach(field -> add(name + " " + field.getName(), field, breaks));
        for (JApiConstructor constructor : type.getConstructors()) {
          add(
              name + " new",
              constructor,
              constructor.getOldConstructor(),
              constructor.getNewConstructor(),
              breaks);
        }
        for (JApiMethod method : type.getMethods()) {
          add(
              name + " " + method.getName(),
              method,
              method.getOldMethod(),
              method.getNewMethod(),
              breaks);
        }
      }
    }
    breaks.removeIf(HARMLESS.asMatchPredicate());
    return breaks;
  }

  /// Adds the breaking changes of a method or constructor. Corrects two flaws of japicmp: it
  /// reports constructors that no program can call, and it overlooks changed type arguments.
  private static void add(
      String name,
      JApiBehavior member,
      Optional<? extends CtBehavior> before,
      Optional<? extends CtBehavior> after,
      Set<String> breaks) {
    if (before.isPresent()
        && (before.get().getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0) {
      return;
    }
    add(name + parameters(member), member, breaks);
    if (before.isPresent()
        && after.isPresent()
        && before.get().getSignature().equals(after.get().getSignature())
        && !Objects.equals(before.get().getGenericSignature(), after.get().getGenericSignature())) {
      breaks.add(name + parameters(member) + ": TYPE_ARGUMENTS_CHANGED");
    }
  }

  private static void add(String name, JApiCompatibility element, Set<String> breaks) {
    element.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .forEach(change -> breaks.add(name + ": " + change.getType()));
  }

  private static String parameters(JApiBehavior method) {
    return method.getParameters().stream()
        .map(parameter -> parameter.getType().replaceAll(".*\\.", ""))
        .collect(Collectors.joining(", ", "(", ")"));
  }
}
