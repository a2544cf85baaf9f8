package io.relais.systemtests.releases;

import static java.util.Objects.requireNonNull;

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
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// The types that a build promises to Java programs: the published packages, the two entry points,
/// and all that those hand out or take.
///
/// @param classes by names like `io/relais/spi/Sink`
record JavaApi(SortedMap<String, byte[]> classes) {
  static final String RECORDED = "java-api.jar";

  private static final Pattern ROOTS =
      Pattern.compile(
          "io/relais/((embedded|spi|junit|spring|api)/[\\w/]+"
              + "|server/(Relais|config/(ConfigurationLoader|InvalidConfiguration)))");
  private static final Pattern NAME = Pattern.compile("io/relais/[\\w/$]+");

  static JavaApi today() throws IOException {
    return of(classFolders(Commands.inRepository(""), Commands.buildFolder()));
  }

  /// @param buildFolder of each module, like `target`
  static List<Path> classFolders(Path checkout, String buildFolder) throws IOException {
    try (Stream<Path> modules = Files.walk(checkout, 2)) {
      return modules
          .filter(module -> Files.exists(module.resolve("pom.xml"))) // not what a move has left
          .map(module -> module.resolve(buildFolder + "/classes"))
          .filter(Files::exists)
          .toList();
    }
  }

  static JavaApi of(List<Path> classFolders) throws IOException {
    Map<String, Path> all = new TreeMap<>();
    for (Path folder : classFolders) {
      try (Stream<Path> files = Files.walk(folder)) {
        files
            .filter(file -> file.toString().endsWith(".class"))
            .forEach(
                file -> all.put(folder.relativize(file).toString().replace(".class", ""), file));
      }
    }
    SortedMap<String, byte[]> promised = new TreeMap<>();
    Deque<String> open = new ArrayDeque<>();
    all.keySet().stream().filter(ROOTS.asMatchPredicate()).forEach(open::add);
    while (!open.isEmpty()) {
      String name = open.pop();
      if (!promised.containsKey(name)) {
        byte[] bytes = Files.readAllBytes(requireNonNull(all.get(name), name));
        ClassModel type = ClassFile.of().parse(bytes);
        if (isVisible(type.flags())) {
          promised.put(name, bytes);
          open.addAll(mentionedBy(type));
        }
      }
    }
    return new JavaApi(promised);
  }

  private static List<String> mentionedBy(ClassModel type) {
    var text = new StringJoiner(" ");
    List<AttributedElement> visible = new ArrayList<>(List.of(type));
    Stream.concat(type.superclass().stream(), type.interfaces().stream())
        .forEach(above -> text.add(above.asInternalName()));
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

  byte[] jar() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var jar = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> type : classes.entrySet()) {
        var entry = new ZipEntry(type.getKey() + ".class");
        entry.setTimeLocal(
            LocalDateTime.of(2000, 1, 1, 0, 0)); // the same classes give the same jar
        jar.putNextEntry(entry);
        jar.write(type.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
