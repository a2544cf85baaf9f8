package io.relais.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/// Extracts the Javadoc of the API's records and enums for the OpenAPI document. The build runs
/// this file from source, with the folder of the records and the output file as its arguments.
///
/// Each line of the output is `NAME=description`. The name is that of a type (`Board.Tile`), a
/// record component (`Board.Tile#title`) or an enum constant (`Role#VIEWER`).
public final class ApiDescriptions extends TreePathScanner<Void, Void> {
  /// Matches a Markdown code span, which is left unchanged, or a Javadoc link to a type, which is
  /// rewritten.
  private static final Pattern CODE_OR_LINK = Pattern.compile("`[^`]*`|\\[([A-Z][\\w.]*)]");

  private final Trees trees;
  private final Map<String, String> descriptions = new TreeMap<>();
  private final Deque<String> enclosingTypes = new ArrayDeque<>();

  private ApiDescriptions(Trees trees) {
    this.trees = trees;
  }

  public static void main(String[] arguments) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, UTF_8);
        Stream<Path> folder = Files.list(Path.of(arguments[0]))) {
      var sources =
          files.getJavaFileObjectsFromPaths(
              folder.filter(file -> file.toString().endsWith(".java")).toList());
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
      var extractor = new ApiDescriptions(Trees.instance(task));
      for (CompilationUnitTree source : task.parse()) {
        extractor.scan(source, null);
      }
      extractor.write(Path.of(arguments[1]));
    }
  }

  @Override
  public Void visitClass(ClassTree type, Void unused) {
    enclosingTypes.addLast(type.getSimpleName().toString());
    String name = String.join(".", enclosingTypes);
    String[] summaryAndTags = comment().split("(?m)^\\s*(?=@)", -1);
    add(name, summaryAndTags[0]);
    for (String tag : summaryAndTags) {
      String[] words = tag.split("\\s+", 3);
      if (words[0].equals("@param") && words.length == 3) {
        add(name + "#" + words[1], words[2]);
      }
    }
    super.visitClass(type, null);
    enclosingTypes.removeLast();
    return null;
  }

  @Override
  public Void visitVariable(VariableTree field, Void unused) {
    add(String.join(".", enclosingTypes) + "#" + field.getName(), comment());
    return null;
  }

  @Override
  public Void visitMethod(MethodTree method, Void unused) {
    // skip methods and their local variables, which the OpenAPI document does not describe
    return null;
  }

  private String comment() {
    return Objects.requireNonNullElse(trees.getDocComment(getCurrentPath()), "");
  }

  /// Records the description of `name`. Joins the lines of the Javadoc comment into one, and
  /// replaces each link to a type with the name of that type's OpenAPI schema.
  private void add(String name, String markdown) {
    String line = markdown.strip().replaceAll("\\s+", " ");
    if (!line.isEmpty()) {
      descriptions.put(
          name,
          CODE_OR_LINK
              .matcher(line)
              .replaceAll(
                  match ->
                      match.group(1) == null
                          ? Matcher.quoteReplacement(match.group())
                          : "`" + match.group(1).replace(".", "") + "`"));
    }
  }

  private void write(Path file) throws IOException {
    var text = new StringBuilder();
    descriptions.forEach((name, line) -> text.append(name).append('=').append(line).append('\n'));
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
