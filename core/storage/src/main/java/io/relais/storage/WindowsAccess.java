package io.relais.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes files private with the access control lists (ACLs) of Windows. A private file is open to
/// its owner, and to the accounts that control the user's profile folder: the user, the system and
/// the administrators. Java cannot look these accounts up, because their names are translated.
final class WindowsAccess {
  private WindowsAccess() {}

  /// Replaces the permissions that a new file or folder has inherited.
  static void restrict(Path path) throws IOException {
    AclFileAttributeView view = viewOf(path);
    if (view != null) {
      view.setAcl(fullControl(path, trusted(path, view)));
    }
  }

  /// Removes the access that other accounts have inherited from the parent of a folder. Accounts
  /// that were given access to only this folder keep it.
  ///
  /// @return whether any account has lost access
  static boolean removeInherited(Path folder) throws IOException {
    AclFileAttributeView view = viewOf(folder);
    Path parent = folder.toAbsolutePath().normalize().getParent();
    if (view == null || parent == null) {
      return false;
    }
    Set<UserPrincipal> trusted = trusted(folder, view);
    // Any entry counts, because Java shows the generic rights of a drive's root as no permissions.
    Set<UserPrincipal> others = allowed(parent, Set.of());
    others.retainAll(allowed(folder, Set.of()));
    others.removeAll(trusted);
    if (others.isEmpty()) {
      return false;
    }
    // Windows lets anyone open a file by its path, whatever the permissions of the folders above
    // it. The folder comes last, so that an interrupted change is repeated.
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.toList().reversed()) {
        var file = Files.getFileAttributeView(path, AclFileAttributeView.class);
        List<AclEntry> entries = new ArrayList<>(file.getAcl());
        entries.removeIf(
            entry ->
                entry.type() == AclEntryType.ALLOW
                    && (others.contains(entry.principal()) || trusted.contains(entry.principal())));
        entries.addAll(fullControl(path, trusted));
        file.setAcl(entries);
      }
    }
    return true;
  }

  /// @return null if the volume has no ACLs, like a memory card with FAT
  private static @Nullable AclFileAttributeView viewOf(Path path) throws IOException {
    var view = Files.getFileAttributeView(path, AclFileAttributeView.class);
    return view == null || view.getAcl().isEmpty() ? null : view;
  }

  private static Set<UserPrincipal> trusted(Path path, AclFileAttributeView file)
      throws IOException {
    Set<UserPrincipal> accounts =
        allowed(
            path.getFileSystem().getPath(System.getProperty("user.home")),
            Set.of(AclEntryPermission.WRITE_ACL));
    accounts.add(file.getOwner());
    return accounts;
  }

  private static Set<UserPrincipal> allowed(Path folder, Set<AclEntryPermission> permissions)
      throws IOException {
    Set<UserPrincipal> accounts = new LinkedHashSet<>();
    AclFileAttributeView view = Files.isReadable(folder) ? viewOf(folder) : null;
    for (AclEntry entry : view == null ? List.<AclEntry>of() : view.getAcl()) {
      if (entry.type() == AclEntryType.ALLOW && entry.permissions().containsAll(permissions)) {
        accounts.add(entry.principal());
      }
    }
    return accounts;
  }

  private static List<AclEntry> fullControl(Path path, Set<UserPrincipal> accounts) {
    Set<AclEntryFlag> flags =
        Files.isDirectory(path)
            ? EnumSet.of(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT)
            : Set.of();
    return accounts.stream()
        .map(
            account ->
                AclEntry.newBuilder()
                    .setType(AclEntryType.ALLOW)
                    .setPrincipal(account)
                    .setPermissions(EnumSet.allOf(AclEntryPermission.class))
                    .setFlags(flags)
                    .build())
        .toList();
  }
}
