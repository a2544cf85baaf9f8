package io.relais.systemtests.windows;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The real file system with the restrictions of Windows:
///
/// - There are no POSIX attributes, and some characters are illegal in file names.
/// - A directory cannot be opened, replaced, or moved while a file in it is open.
/// - The name of a deleted file stays while the file is open, even under another hard link, and an
///   open file cannot be replaced.
/// - Names of devices, such as `con`, are reserved.
/// - Access is controlled by ACLs, and a file has the ACL of its parent unless it is given its own.
/// - Bytes that another process has locked cannot be read.
/// - A database that DuckDB has open cannot be read.
///
/// Owner: any thread. Limits: apart from open files, it does not see what native code and `java.io`
/// do.
public final class WindowsFiles extends FileSystemProvider {
  private final FileSystemProvider real;
  private final FileSystem realFiles;
  private final FileSystem files = new Volume();
  private final Map<FileChannel, Path> channels = new ConcurrentHashMap<>();
  private final Map<Path, List<AclEntry>> acls = new ConcurrentHashMap<>();
  private final Set<Path> pendingDeletes = ConcurrentHashMap.newKeySet();
  private final Set<Path> openedForWriting = ConcurrentHashMap.newKeySet();

  /// The JVM calls this if `java.nio.file.spi.DefaultFileSystemProvider` names this class.
  public WindowsFiles(FileSystemProvider real) {
    this.real = real;
    this.realFiles = real.getFileSystem(URI.create("file:///"));
  }

  Path wrap(Path path) {
    return (Path)
        Proxy.newProxyInstance(
            WindowsFiles.class.getClassLoader(), new Class<?>[] {Path.class}, new Wrapper(path));
  }

  private static Path unwrap(Path path) {
    return Proxy.isProxyClass(path.getClass())
        ? ((Wrapper) Proxy.getInvocationHandler(path)).path
        : path;
  }

  /// Whether the file was ever opened for writing. Windows can flush a file only if it is open for
  /// writing, and Java hides the error if it is not.
  boolean wasOpenedForWriting(Path file) {
    return openedForWriting.contains(unwrap(file));
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    requireNone(attributes);
    Path file = unwrap(path);
    if (Files.isDirectory(file)) {
      throw new AccessDeniedException(file.toString());
    }
    if (String.valueOf(file.getFileName())
        .matches("(?i).*[<>:\"|?*].*|(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?")) {
      throw new FileSystemException(file.toString(), null, "Illegal character");
    }
    if (options.contains(WRITE) || options.contains(APPEND)) {
      openedForWriting.add(file);
    } else {
      requireReadable(file);
    }
    FileChannel channel = real.newFileChannel(file, options);
    channels.put(channel, file.toAbsolutePath());
    return channel;
  }

  private static void requireNone(FileAttribute<?>[] attributes) {
    if (attributes.length > 0) {
      throw new UnsupportedOperationException(attributes[0].name() + " is not supported");
    }
  }

  private void requireReadable(Path file) throws IOException {
    // DuckDB deletes its WAL file when it closes the database, so an existing WAL file means that
    // the database is open.
    if (file.toString().endsWith(".duckdb")
        && Files.exists(file.resolveSibling(file.getFileName() + ".wal"))) {
      throw new FileSystemException(file.toString(), null, "It is used by another process");
    }
    if (file.endsWith("lock")) {
      try (FileChannel channel = real.newFileChannel(file, Set.of(READ));
          FileLock lock = channel.tryLock(0, channel.size(), true)) {
        if (lock == null) {
          throw new IOException("Another process has locked a portion of the file");
        }
      }
    }
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public void createDirectory(Path folder, FileAttribute<?>... attributes) throws IOException {
    requireNone(attributes);
    real.createDirectory(unwrap(folder));
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    Path from = unwrap(source).toAbsolutePath();
    channels.keySet().removeIf(channel -> !channel.isOpen());
    if (Files.isDirectory(unwrap(target))
        || isOpen(unwrap(target))
        || (Files.isDirectory(from)
            && channels.values().stream().anyMatch(file -> file.startsWith(from)))) {
      throw new AccessDeniedException(source.toString(), target.toString(), null);
    }
    real.move(from, unwrap(target), options);
    List<AclEntry> acl = acls.remove(from);
    if (acl != null) {
      acls.put(unwrap(target).toAbsolutePath(), acl);
    }
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    if (type == AclFileAttributeView.class) {
      return type.cast(new Acl(unwrap(path).toAbsolutePath().normalize()));
    }
    return type == PosixFileAttributeView.class
        ? null
        : real.getFileAttributeView(unwrap(path), type, options);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type == PosixFileAttributes.class) {
      throw new UnsupportedOperationException();
    }
    return real.readAttributes(unwrap(path), type, options);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return real.readAttributes(unwrap(path), portable(names), options);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    real.setAttribute(unwrap(path), portable(name), value, options);
  }

  private static String portable(String attributes) {
    if (attributes.startsWith("posix:") || attributes.startsWith("unix:")) {
      throw new UnsupportedOperationException(attributes + " is not available");
    }
    return attributes;
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path folder, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (var found = real.newDirectoryStream(unwrap(folder), entry -> filter.accept(wrap(entry)))) {
      found.forEach(entry -> entries.add(wrap(entry)));
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return entries.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    real.createLink(unwrap(link), unwrap(existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    for (Path file : List.copyOf(pendingDeletes)) {
      if (!isOpen(file) && pendingDeletes.remove(file) && !file.equals(unwrap(path))) {
        Files.deleteIfExists(file);
      }
    }
    if (isOpen(unwrap(path))) {
      pendingDeletes.add(unwrap(path));
    } else {
      real.delete(unwrap(path));
    }
  }

  /// Whether this process has a file open under any name, even in native code.
  private boolean isOpen(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (Stream<Path> descriptors = Files.list(realFiles.getPath("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          if (Files.isSameFile(descriptor, file)) {
            return true;
          }
        } catch (NoSuchFileException e) {
          // The descriptor was closed meanwhile.
        }
      }
    }
    return false;
  }

  /// Returns the names of the accounts that may read a file.
  List<String> readers(Path file) {
    return new Acl(unwrap(file).toAbsolutePath().normalize())
        .getAcl().stream().map(entry -> entry.principal().getName()).toList();
  }

  record Account(String getName) implements UserPrincipal {
    AclEntry mayDo(Set<AclEntryPermission> permissions) {
      return AclEntry.newBuilder()
          .setType(AclEntryType.ALLOW)
          .setPrincipal(this)
          .setPermissions(permissions)
          .build();
    }
  }

  /// As on drive C, all users can read everything outside the profile folders.
  private final class Acl implements AclFileAttributeView {
    private static final Account USER = new Account("ann");
    private static final AclEntry SYSTEM =
        new Account("SYSTEM").mayDo(EnumSet.allOf(AclEntryPermission.class));

    private final Path file;

    Acl(Path file) {
      this.file = file;
    }

    @Override
    public List<AclEntry> getAcl() {
      if (file.toString().equals(System.getProperty("user.home"))) {
        return List.of(SYSTEM, USER.mayDo(SYSTEM.permissions()));
      }
      Path parent = file.getParent();
      return acls.getOrDefault(
          file,
          parent == null
              ? List.of(
                  SYSTEM,
                  new Account("Users").mayDo(Set.of(AclEntryPermission.READ_DATA)),
                  new Account("Authenticated Users").mayDo(Set.of()))
              : new Acl(parent).getAcl());
    }

    @Override
    public void setAcl(List<AclEntry> acl) {
      acls.put(file, List.copyOf(acl));
    }

    @Override
    public UserPrincipal getOwner() {
      return USER;
    }

    @Override
    public void setOwner(UserPrincipal owner) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String name() {
      return "acl";
    }
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    requireReadable(unwrap(source));
    real.copy(unwrap(source), unwrap(target), options);
  }

  @Override
  public boolean isSameFile(Path first, Path second) throws IOException {
    return real.isSameFile(unwrap(first), unwrap(second));
  }

  @Override
  public boolean isHidden(Path path) throws IOException {
    return real.isHidden(unwrap(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return real.getFileStore(unwrap(path));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    real.checkAccess(unwrap(path), modes);
  }

  @Override
  public String getScheme() {
    return "file";
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return files;
  }

  @Override
  public Path getPath(URI uri) {
    return wrap(real.getPath(uri));
  }

  private final class Wrapper implements InvocationHandler {
    private final Path path;

    Wrapper(Path path) {
      this.path = path;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      return switch (method.getName()) {
        case "getFileSystem" -> files;
        case "toFile" -> new File(path.toString());
        case "iterator" -> InvocationHandler.invokeDefault(proxy, method);
        default -> forward(method, arguments == null ? new Object[0] : arguments);
      };
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
      Object[] unwrapped =
          Arrays.stream(arguments)
              .map(argument -> argument instanceof Path other ? unwrap(other) : argument)
              .toArray();
      try {
        Object result = method.invoke(path, unwrapped);
        return result instanceof Path other ? wrap(other) : result;
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
    }
  }

  private final class Volume extends FileSystem {
    @Override
    public Set<String> supportedFileAttributeViews() {
      return Set.of("basic", "owner");
    }

    @Override
    public FileSystemProvider provider() {
      return WindowsFiles.this;
    }

    @Override
    public Path getPath(String first, String... more) {
      return wrap(realFiles.getPath(first, more));
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
      PathMatcher matcher = realFiles.getPathMatcher(pattern);
      return path -> matcher.matches(unwrap(path));
    }

    @Override
    public Iterable<Path> getRootDirectories() {
      return StreamSupport.stream(realFiles.getRootDirectories().spliterator(), false)
          .map(WindowsFiles.this::wrap)
          .toList();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
      return realFiles.getFileStores();
    }

    @Override
    public String getSeparator() {
      return realFiles.getSeparator();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
      return realFiles.getUserPrincipalLookupService();
    }

    @Override
    public WatchService newWatchService() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public void close() {
      throw new UnsupportedOperationException();
    }
  }
}
