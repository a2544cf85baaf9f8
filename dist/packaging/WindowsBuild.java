import module java.base;

/// Builds a clone on Windows if a source file has changed. The result in `target/windows/relais`
/// has the layout of the zip, and so uses the same launcher.
final class WindowsBuild {
  private static final Set<String> NO_SOURCES =
      Set.of("target", "node_modules", "test", "testing", "examples");
  private static final Set<String> SOURCES =
      Set.of("core", "features", "plugins", "admin", "tools", "dist", "docs", ".mvn", "pom.xml");

  private Path root = Path.of("");
  private Path work = Path.of("");

  /// @param arguments the folder of the clone
  void main(String[] arguments) throws Exception {
    root = Path.of(arguments[0]).toRealPath();
    work = root.resolve("target/windows");
    Files.createDirectories(root.resolve("target"));
    // A second command waits for the first one's build.
    try (var lock =
            FileChannel.open(
                root.resolve("target/windows.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        var _ = lock.lock()) {
      Path stamp = work.resolve("stamp");
      String sources = describeSources();
      if (!Files.exists(stamp) || !Files.readString(stamp).equals(sources)) {
        removeOldBuild();
        compile();
        assemble();
        Files.writeString(stamp, sources);
      }
    } catch (IOException e) {
      System.err.println(
          "relais: " + (e instanceof FileSystemException ? "cannot build: " + e : e.getMessage()));
      System.exit(1);
    }
  }

  /// Returns a text that changes whenever a source file is added, changed or removed.
  private String describeSources() throws IOException {
    var lines = new TreeSet<String>();
    Path generated = root.resolve("admin/dashboard/src/api/types.ts");
    var visitor =
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return NO_SOURCES.contains(folder.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (!file.equals(generated)) {
              lines.add(root.relativize(file) + " " + attributes.lastModifiedTime().toMillis());
            }
            return FileVisitResult.CONTINUE;
          }
        };
    for (String source : SOURCES) {
      Files.walkFileTree(root.resolve(source), visitor);
    }
    return String.join("\n", lines);
  }

  private void removeOldBuild() throws IOException {
    Path old = work.resolveSibling("windows.old");
    try {
      delete(old);
      if (Files.exists(work)) {
        Files.move(work, old); // fails as a whole while a file in the folder is open
      }
      delete(old);
    } catch (FileSystemException e) {
      throw new IOException(
          "the sources have changed, but the last build is in use; stop the running relais commands, and try again",
          e);
    }
    delete(root.resolve("tools/cli/target/unchecked/lib"));
  }

  private void compile() throws IOException, InterruptedException {
    System.err.println(
        "relais: building, which takes a few minutes (the log is target\\build.log)");
    Path log = root.resolve("target/build.log");
    String options = System.getenv().getOrDefault("RELAIS_BUILD_OPTIONS", "");
    var maven =
        new ProcessBuilder(
                "cmd.exe",
                "/d",
                "/c",
                ".\\mvnw.cmd -B -T 1C -pl tools/cli -am -Dunchecked -Dmaven.test.skip=true "
                    + options
                    + " package")
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    if (maven.start().waitFor() != 0) {
      throw new IOException("the build failed; its output is in " + log);
    }
  }

  private void assemble() throws Exception {
    Path built = root.resolve("tools/cli/target/unchecked");
    List<Path> modules = new ArrayList<>(List.of(built.resolve("classes")));
    var jars = new Jars();
    try (Stream<Path> all = Files.list(built.resolve("lib"))) {
      for (Path jar : all.sorted().toList()) {
        if (jar.getFileName().toString().startsWith("relais-")) {
          modules.add(jar);
        } else {
          jars.split(work, jar);
        }
      }
    }
    Path home = work.resolve("relais");
    jars.program(home, modules);
    Files.move(work.resolve("x64/relais/native"), home.resolve("native"));
    delete(work.resolve("amd64"));
    delete(work.resolve("arm64"));
    Path packaging = root.resolve("dist/packaging");
    Path share = Files.createDirectories(home.resolve("share"));
    Files.copy(packaging.resolve("relais.cmd"), home.resolve("relais.cmd"));
    for (String name : List.of("find-java.cmd", "jvm.options")) {
      Files.copy(packaging.resolve(name), share.resolve(name));
    }
    Files.writeString(share.resolve("commit"), "");
  }

  private void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
