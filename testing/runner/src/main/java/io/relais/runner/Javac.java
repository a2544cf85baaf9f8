package io.relais.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/// Runs this JDK's compiler, without annotation processors or warnings.
final class Javac {
  private static final List<String> OPTIONS = List.of("-g", "-parameters", "-proc:none", "-nowarn");

  private Javac() {}

  /// @return for each source file that declares classes, the binary names of those classes
  static Map<Path, List<String>> compile(
      Collection<Path> sources, List<Path> classPath, Path output)
      throws IOException, BuildException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Map<Path, List<String>> classes = new HashMap<>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      files.setLocationFromPaths(StandardLocation.CLASS_PATH, classPath);
      files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
      files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(output));
      var recording =
          new ForwardingJavaFileManager<>(files) {
            @Override
            public JavaFileObject getJavaFileForOutput(
                Location location, String name, JavaFileObject.Kind kind, FileObject source)
                throws IOException {
              classes.computeIfAbsent(files.asPath(source), _ -> new ArrayList<>()).add(name);
              return super.getJavaFileForOutput(location, name, kind, source);
            }
          };
      var errors = new StringWriter();
      var units = files.getJavaFileObjectsFromPaths(sources);
      if (!compiler.getTask(errors, recording, null, OPTIONS, null, units).call()) {
        throw new BuildException(errors.toString().strip());
      }
    }
    return classes;
  }
}
