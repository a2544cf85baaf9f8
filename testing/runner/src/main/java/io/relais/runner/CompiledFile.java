package io.relais.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.AccessFlags;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.attribute.NestMembersAttribute;
import java.lang.reflect.AccessFlag;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The information that the incremental build stores about a source file. Types are identified by
/// the simple name of their top-level class, so that a new class that shadows another one counts as
/// a change.
///
/// Limits: type names must begin with an ASCII capital letter.
///
/// @param sourceHash the hash of the source text
/// @param signatureHash the hash of everything that other files can see: declarations and
///   constants, but no code
/// @param inputsHash the hash of the declarations that the file depended on when it was compiled
///   ([Signatures#hashFrom] for `sourceNames`)
/// @param classes the binary names of the classes that the file declares
/// @param sourceNames the words in the source text that could be type names
/// @param signatureNames the words that could be type names in the part that other files can see
record CompiledFile(
    long sourceHash,
    long signatureHash,
    long inputsHash,
    List<String> classes,
    List<String> sourceNames,
    List<String> signatureNames) {
  private static final Pattern NAME = Pattern.compile("\\b[A-Z]\\w*");

  /// @param output the directory that contains the compiled class files
  static CompiledFile of(byte[] source, List<String> classes, Path output) throws IOException {
    var signatures = new ByteArrayOutputStream();
    for (String name : classes.stream().sorted().toList()) {
      ClassModel type = ClassFile.of().parse(classFile(output, name));
      if (type.findAttribute(Attributes.enclosingMethod()).isEmpty()) {
        signatures.write(signature(type));
      }
    }
    byte[] visible = signatures.toByteArray();
    return new CompiledFile(hash(source), hash(visible), 0, classes, names(source), names(visible));
  }

  static Path classFile(Path output, String binaryName) {
    return output.resolve(binaryName.replace('.', '/') + ".class");
  }

  private static byte[] signature(ClassModel type) {
    // Private fields are normally not part of the signature. They are if the class has a supertype
    // outside java.lang, because a private field can hide an inherited field.
    boolean inherits =
        Stream.concat(type.superclass().stream(), type.interfaces().stream())
            .anyMatch(supertype -> !supertype.asInternalName().startsWith("java/lang/"));
    return ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL)
        .transformClass(
            type,
            (out, element) -> {
              switch (element) {
                case FieldModel field when isHidden(field.flags()) && !inherits -> {}
                case MethodModel method when isHidden(method.flags()) -> {}
                case MethodModel method ->
                    out.transformMethod(
                        method, MethodTransform.dropping(CodeModel.class::isInstance));
                // Drop `NestMembers`, and keep only this class's own entry of `InnerClasses`. Both
                // attributes also list classes that only method bodies use, which are not part of
                // the signature.
                case NestMembersAttribute _ -> {}
                case InnerClassesAttribute nested ->
                    nested.classes().stream()
                        .filter(entry -> entry.innerClass().equals(type.thisClass()))
                        .forEach(innerClass -> out.with(InnerClassesAttribute.of(innerClass)));
                default -> out.with(element);
              }
            });
  }

  private static boolean isHidden(AccessFlags flags) {
    return flags.has(AccessFlag.PRIVATE) || flags.has(AccessFlag.SYNTHETIC);
  }

  static long hash(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<String> names(byte[] text) {
    return NAME.matcher(new String(text, ISO_8859_1))
        .results()
        .map(MatchResult::group)
        .distinct()
        .toList();
  }

  List<String> declaredNames() {
    return classes.stream()
        .filter(name -> !name.contains("$"))
        .map(name -> name.substring(name.lastIndexOf('.') + 1))
        .toList();
  }

  CompiledFile compiledWith(Signatures visible) {
    return new CompiledFile(
        sourceHash,
        signatureHash,
        visible.hashFrom(sourceNames),
        classes,
        sourceNames,
        signatureNames);
  }

  /// Returns a copy that matches no source text, so the file is compiled again. The copy keeps the
  /// signature hash, so that a compile error in this file does not force other files to be
  /// recompiled.
  CompiledFile invalidated() {
    return new CompiledFile(0, signatureHash, inputsHash, classes, sourceNames, signatureNames);
  }

  String toLine() {
    return "%s;%s;%s;%s;%s;%s"
        .formatted(
            sourceHash,
            signatureHash,
            inputsHash,
            String.join(" ", classes),
            String.join(" ", sourceNames),
            String.join(" ", signatureNames));
  }

  static CompiledFile parse(String line) {
    String[] fields = line.split(";", -1);
    return new CompiledFile(
        Long.parseLong(fields[0]),
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        words(fields[3]),
        words(fields[4]),
        words(fields[5]));
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" ", -1));
  }
}
