package io.relais.systemtests.releases;

import io.relais.testkit.Commands;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// The classes of a build, or a selection of them.
///
/// @param classes the class files, keyed by names like `io/relais/spi/Sink`
record JavaApi(SortedMap<String, byte[]> classes) {
  static final String RECORDED = "java-api.jar";

  private static final Pattern PUBLISHED =
      Pattern.compile(
          "io/relais/((embedded|spi|junit|spring)/.+|(api/Channel|server/Relais)(\\$.+)?)");
  private static final Pattern NAME = Pattern.compile("io/relais/[\\w/$]+");

  static JavaApi current() throws IOException {
    return of(classFolders(Commands.inRepository(""), Commands.buildFolder()));
  }

  /// @param buildFolder the name of each module's build folder, like `target`
  static List<Path> classFolders(Path checkout, String buildFolder) throws IOException {
    try (Stream<Path> modules = Files.walk(checkout, 2)) {
      return modules
          // skips folders left over from moved modules
          .filter(module -> Files.exists(module.resolve("pom.xml")))
          .map(module -> module.resolve(buildFolder + "/classes"))
          .filter(Files::exists)
          .toList();
    }
  }

  /// Loads all classes in these folders, including the internal ones.
  static JavaApi of(List<Path> classFolders) throws IOException {
    SortedMap<String, byte[]> all = new TreeMap<>();
    for (Path folder : classFolders) {
      addClasses(folder, all);
    }
    return new JavaApi(all);
  }

  private static void addClasses(Path folder, Map<String, byte[]> classes) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String name = folder.relativize(file).toString().replace(".class", "");
        classes.put(name, Files.readAllBytes(file));
      }
    }
  }

  private static boolean isPublished(String name) {
    return PUBLISHED.matcher(name).matches();
  }

  /// Returns the public and protected types of the public API.
  JavaApi published() {
    return select(
        classes.keySet().stream().filter(name -> isPublished(name) && !name.contains("$")).toList(),
        type -> mentionedBy(type).stream().filter(JavaApi::isPublished).toList());
  }

  /// Finds the internal types that the public API exposes.
  ///
  /// @return lines like `io/relais/spi/Sink exposes io/relais/broker/loop/Outbox`
  List<String> exposedInternalTypes() {
    List<String> found = new ArrayList<>();
    for (Map.Entry<String, byte[]> type : published().classes.entrySet()) {
      mentionedBy(ClassFile.of().parse(type.getValue())).stream()
          .filter(name -> !isPublished(name))
          .distinct()
          .forEach(name -> found.add(type.getKey() + " exposes " + name));
    }
    return found;
  }

  /// Selects the public and protected classes among `roots`, and all such classes that are
  /// reachable from them through `next`.
  private JavaApi select(List<String> roots, Function<ClassModel, List<String>> next) {
    SortedMap<String, byte[]> selected = new TreeMap<>();
    Deque<String> pending = new ArrayDeque<>(roots);
    while (!pending.isEmpty()) {
      String name = pending.pop();
      byte[] bytes = classes.get(name); // null if the class was removed or belongs to a library
      if (bytes != null && !selected.containsKey(name)) {
        ClassModel type = ClassFile.of().parse(bytes);
        if (isVisible(type.flags())) {
          selected.put(name, bytes);
          pending.addAll(next.apply(type));
        }
      }
    }
    return new JavaApi(selected);
  }

  private static List<String> supertypesOf(ClassModel type) {
    return Stream.concat(type.superclass().stream(), type.interfaces().stream())
        .map(ClassEntry::asInternalName)
        .toList();
  }

  private static List<String> mentionedBy(ClassModel type) {
    var text = new StringJoiner(" ");
    List<AttributedElement> visible = new ArrayList<>(List.of(type));
    supertypesOf(type).forEach(text::add);
    type.findAttributes(Attributes.innerClasses()).stream()
        .flatMap(nested -> nested.classes().stream())
        .filter(nested -> nested.outerClass().filter(type.thisClass()::equals).isPresent())
        .forEach(nested -> text.add(nested.innerClass().asInternalName()));
    for (FieldModel field : type.fields()) {
      if (isVisible(field.flags())) {
        text.add(field.fieldType());
        visible.add(field);
      }
    }
    for (MethodModel method : type.methods()) {
      if (isVisible(method.flags())) {
        text.add(method.methodType());
        visible.add(method);
      }
    }
    for (AttributedElement element : visible) {
      element
          .findAttribute(Attributes.signature())
          .ifPresent(generic -> text.add(generic.signature()));
      element.findAttributes(Attributes.exceptions()).stream()
          .flatMap(thrown -> thrown.exceptions().stream())
          .forEach(thrown -> text.add(thrown.asInternalName()));
    }
    return NAME.matcher(text.toString()).results().map(MatchResult::group).toList();
  }

  private static boolean isVisible(AccessFlags flags) {
    return (flags.flagsMask() & (ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)) != 0
        && !flags.has(AccessFlag.SYNTHETIC);
  }

  /// Saves the public API classes as the baseline, with which later builds are compared.
  void recordIn(Path baseline) throws IOException {
    Files.write(baseline.resolve(RECORDED), published().jar());
  }

  byte[] jar() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var jar = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> type : classes.entrySet()) {
        var entry = new ZipEntry(type.getKey() + ".class");
        entry.setTimeLocal(
            LocalDateTime.of(2000, 1, 1, 0, 0)); // a fixed time makes the jar reproducible
        jar.putNextEntry(entry);
        jar.write(type.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
