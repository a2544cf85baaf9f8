import module java.base;

import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Node;

/// The steps of `dist/packaging/package` that read and write jars.
///
/// Jars are written without compression. The enclosing archive can then compress across their
/// classes, which makes the archive smaller.
final class Jars {
  private static final Pattern NATIVE = Pattern.compile(".*\\.(a|so|so_\\w+|dll|dylib|jnilib)");
  private static final Pattern LEGAL =
      Pattern.compile("(?i)(?!.*\\.class$).*(licen[cs]e|notice|copying).*");
  private static final Pattern DESCRIPTOR = Pattern.compile("META-INF/maven/.+/pom\\.properties");

  /// How the PostgreSQL driver names the libraries that it contains.
  private static final Pattern LICENSE_FOLDER =
      Pattern.compile("META-INF/licenses/([\\w.]+)/([\\w-]+)-(\\d[\\w.]*)/.+");

  /// The libraries without a descriptor in the list of Ratis, which also names some that it omits.
  private static final Pattern LISTED =
      Pattern.compile("(io\\.grpc|io\\.perfmark|com\\.google\\.protobuf):([\\w-]+):jar:(\\S+)");

  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  /// @param arguments the mode (`libraries` or `program`), the output folder, and the class path
  ///   entries
  void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[1]);
    List<Path> entries = Stream.of(arguments).skip(2).map(Path::of).toList();
    if (arguments[0].equals("libraries")) {
      libraries(folder, entries);
    } else {
      program(folder, entries);
    }
  }

  /// Splits jars from a Maven repository into classes, native libraries and licenses. Prints one
  /// line per jar with its group, name, version, classifier, SHA-256, shaded libraries and
  /// licenses, separated by `|`.
  private void libraries(Path work, List<Path> jars) throws Exception {
    for (Path jar : jars) {
      split(work, jar);
      IO.println(describe(jar));
    }
  }

  void split(Path work, Path jar) throws IOException {
    String name = jar.getFileName().toString();
    SortedMap<String, byte[]> files =
        read(jar, path -> !NATIVE.matcher(path).matches() || nativePlace(path).isPresent());
    for (String path : List.copyOf(files.keySet())) {
      if (NATIVE.matcher(path).matches()) {
        write(work, nativePlace(path).orElseThrow(), files.remove(path));
      } else if (LEGAL.matcher(path).matches()) {
        // Without subfolders, because Windows and macOS confuse `LICENSE` with a folder `license`.
        String place = name.replace(".jar", "/") + path.replace("META-INF/", "").replace('/', '-');
        write(work, "relais/licenses/" + place, files.get(path));
      }
    }
    write(work, "relais/lib/" + name, zip(files));
  }

  /// Returns the target path of a native library, with the file name that its loader looks for.
  /// Returns empty unless Relais uses the library, and it is for Linux on amd64 or arm64, or for Windows on x64.
  private Optional<String> nativePlace(String path) {
    String name = Path.of(path).getFileName().toString();
    String place = "/relais/native/" + name.replaceFirst("\\.so_.*", ".so");
    if (name.contains("ratis_thirdparty")) {
      return Optional.empty(); // only the transports of Ratis load these, and Relais has its own
    }
    if (name.matches(".*(linux64\\.so|x86_64\\.so|so_linux_amd64)")
        || path.matches("(?i).*linux/(amd64|x86_64)/[^/]*")) {
      return Optional.of("amd64" + place);
    }
    if (name.matches(".*(aarch_?64\\.so|so_linux_arm64)")
        || path.matches("(?i).*linux/aarch64/[^/]*")) {
      return Optional.of("arm64" + place);
    }
    if (name.matches(".*(win64\\.dll|so_windows_amd64)")
        || path.matches("(?i)(.*/)?win(dows)?/(amd64|x86_64)/[^/]*")) {
      return Optional.of(
          "x64/relais/native/" + name.replaceAll("^lib|\\.(dll|so_.*)$", "") + ".dll");
    }
    return Optional.empty();
  }

  private String describe(Path jar) throws Exception {
    String version = jar.getParent().getFileName().toString();
    String name = jar.getParent().getParent().getFileName().toString();
    String stem = name + "-" + version;
    String classifier = jar.getFileName().toString().replace(stem, "").replaceAll("^-|\\.jar$", "");
    Node pom = parse(jar.resolveSibling(stem + ".pom"));
    List<String> groups = texts(pom, "groupId");
    String group = (groups.isEmpty() ? texts(pom, "parent/groupId") : groups).getFirst();
    Path repository = jar.resolveSibling("../".repeat(group.split("\\.").length + 2));
    while (texts(pom, "licenses/license/name").isEmpty()) {
      if (texts(pom, "parent").isEmpty()) {
        throw new IOException("the POM of " + jar + " names no license");
      }
      String parent =
          "%s/%s/%s/%2$s-%3$s.pom"
              .formatted(
                  texts(pom, "parent/groupId").getFirst().replace('.', '/'),
                  texts(pom, "parent/artifactId").getFirst(),
                  texts(pom, "parent/version").getFirst());
      pom = parse(repository.resolve(parent));
    }
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
    String licenses = String.join("|", texts(pom, "licenses/license/name")).replace('"', '\'');
    String shaded = String.join(" ", shadedInto(jar, group + "/" + name + "@" + version));
    return String.join(
        "|", group, name, version, classifier, HexFormat.of().formatHex(hash), shaded, licenses);
  }

  /// Returns the other libraries whose classes a jar contains, each as `GROUP/NAME@VERSION`.
  private SortedSet<String> shadedInto(Path jar, String own) throws IOException {
    SortedMap<String, byte[]> files = read(jar, path -> path.matches("META-INF/(maven/|licenses/|DEPENDENCIES).*"));
    SortedSet<String> found = new TreeSet<>();
    for (var file : files.entrySet()) {
      if (DESCRIPTOR.matcher(file.getKey()).matches()) {
        var pom = new Properties();
        pom.load(new ByteArrayInputStream(file.getValue()));
        found.add(pom.get("groupId") + "/" + pom.get("artifactId") + "@" + pom.get("version"));
      }
      LICENSE_FOLDER.matcher(file.getKey()).results().map(this::coordinates).forEach(found::add);
    }
    found.remove(own);
    byte[] dependencies = files.get("META-INF/DEPENDENCIES");
    if (!found.isEmpty() && dependencies != null) {
      String list = new String(dependencies, StandardCharsets.UTF_8);
      LISTED.matcher(list).results().map(this::coordinates).forEach(found::add);
    }
    return found;
  }

  private String coordinates(MatchResult match) {
    return match.group(1) + "/" + match.group(2) + "@" + match.group(3);
  }

  private Node parse(Path pom) throws Exception {
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    return parser.parse(pom.toFile()).getDocumentElement();
  }

  private List<String> texts(Node root, String path) {
    Stream<Node> nodes = Stream.of(root);
    for (String name : path.split("/")) {
      nodes =
          nodes
              .flatMap(n -> Stream.iterate(n.getFirstChild(), c -> c != null, Node::getNextSibling))
              .filter(child -> child.getNodeName().equals(name));
    }
    return nodes.map(node -> node.getTextContent().strip().replaceAll("\\s+", " ")).toList();
  }

  /// Merges the modules of Relais into one jar, whose manifest lists the libraries in a fixed
  /// order.
  void program(Path home, List<Path> modules) throws IOException {
    String ofOneJar = "META-INF/(MANIFEST|maven).*|module-info.class";
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (Path module : modules) {
      for (var file : read(module, path -> !path.matches(ofOneJar)).entrySet()) {
        byte[] before = files.put(file.getKey(), file.getValue());
        if (before != null && file.getKey().startsWith("META-INF/services/")) {
          var both = new ByteArrayOutputStream();
          both.write(before);
          both.write(file.getValue());
          files.put(file.getKey(), both.toByteArray());
        } else if (before != null) {
          throw new IOException(file.getKey() + " is in " + module + " and in another module");
        }
      }
    }
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
      List<String> names = jars.map(jar -> "lib/" + jar.getFileName()).sorted().toList();
      manifest.getMainAttributes().putValue("Class-Path", String.join(" ", names));
    }
    var text = new ByteArrayOutputStream();
    manifest.write(text);
    files.put(JarFile.MANIFEST_NAME, text.toByteArray());
    write(home, "relais.jar", zip(files));
    write(home, "VERSION", files.get("io/relais/cli/version.txt"));
    // The file is missing if the build has left out the dashboard.
    byte[] licenses = files.getOrDefault("io/relais/dashboard/web/licences.txt", new byte[0]);
    write(home, "licenses/dashboard.txt", licenses);
  }

  private SortedMap<String, byte[]> read(Path jarOrFolder, Predicate<String> isWanted)
      throws IOException {
    if (!Files.isDirectory(jarOrFolder)) {
      try (var jar = FileSystems.newFileSystem(jarOrFolder)) {
        return read(jar.getPath("/"), isWanted);
      }
    }
    SortedMap<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(jarOrFolder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        String path = jarOrFolder.relativize(file).toString().replace(File.separatorChar, '/');
        if (isWanted.test(path)) {
          files.put(path, Files.readAllBytes(file));
        }
      }
    }
    return files;
  }

  private byte[] zip(SortedMap<String, byte[]> files) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(bytes)) {
      zip.setMethod(ZipEntry.STORED);
      for (var file : files.entrySet()) {
        CRC32 checksum = new CRC32();
        checksum.update(file.getValue());
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(TIME);
        entry.setSize(file.getValue().length);
        entry.setCrc(checksum.getValue());
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }

  private void write(Path folder, String path, byte[] bytes) throws IOException {
    Path file = folder.resolve(path);
    Files.createDirectories(file.getParent());
    Files.write(file, bytes);
  }
}
