package io.relais.cluster.startup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.cluster.membership.KnownMembers;
import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.storage.ClusterFormats;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Stores a [Membership] in two files, so that a node still knows its cluster after a repair has
/// moved its log away, or if one file is damaged.
///
/// Versions up to 1.2 use only `log/cluster`, which has no checksum. Such a version may have run
/// since the copy in `membership` was written, so `log/cluster` takes precedence unless it
/// contradicts that copy.
///
/// @param data the data directory
public record MembershipFiles(Path data) implements KnownMembers.Storage {
  private Path original() {
    return logFolder().resolve("cluster");
  }

  private Path copy() {
    return data.resolve(DataDirectory.MEMBERSHIP);
  }

  private Path logFolder() {
    return data.resolve(NodeFiles.LOG_FOLDER);
  }

  boolean exist() {
    return !Files.notExists(original()) || !Files.notExists(copy());
  }

  /// @return the membership, or null if neither file exists
  /// @throws StoreException if neither file is intact
  public @Nullable Membership read() throws IOException {
    Membership original = Membership.decode(text(original()));
    String signed = text(copy());
    String body = signed.substring(signed.indexOf('\n') + 1);
    Membership copy = signed.equals(withChecksum(body)) ? Membership.decode(body) : null;
    if (original == null && copy == null && exist()) {
      throw StoreException.damage("The file " + original() + " is corrupt or missing", null);
    }
    if (original == null || copy == null) {
      return original == null ? copy : original;
    }
    // If both files list the same members, use the version number from the checksummed file. A
    // number that was raised by a flipped bit would look like the newest member list, and spread to
    // all nodes.
    boolean hasSameMembers =
        original.cluster().equals(copy.cluster())
            && original.roster().seats().equals(copy.roster().seats())
            && original.roster().format() == copy.roster().format();
    Membership candidate = hasSameMembers ? original.with(copy.roster()) : original;
    return canFollow(copy, candidate) ? candidate : copy;
  }

  private boolean canFollow(Membership copy, Membership original) {
    // the IDs can differ legitimately, because a recovery replaces the log folder
    if (!original.cluster().equals(copy.cluster())) {
      return areUnrelated(original.cluster(), copy.cluster())
          && Files.notExists(logFolder().resolve(copy.cluster().toString()));
    }
    boolean clearsMark =
        original.phase() == Phase.MEMBER
            && (copy.phase() == Phase.DIFFERING || copy.phase() == Phase.CLONE);
    return !clearsMark
        && original.node().equals(copy.node())
        && original.logType().equals(copy.logType())
        && original.roster().format() >= copy.roster().format()
        && (original.roster().equals(copy.roster())
            || original.roster().version() > copy.roster().version());
  }

  /// Whether two cluster IDs differ in both halves. This tells a new cluster, whose ID is random,
  /// from a corrupted ID, which still resembles the real one.
  private static boolean areUnrelated(UUID first, UUID second) {
    return first.getMostSignificantBits() != second.getMostSignificantBits()
        && first.getLeastSignificantBits() != second.getLeastSignificantBits();
  }

  @Override
  public void write(Membership next) throws IOException {
    String text = next.encode();
    writeIfChanged(copy(), withChecksum(text));
    if (next.roster().format() >= ClusterFormats.SECOND) {
      DataDirectory.raiseFormat(data, next.roster().format());
    }
    PrivateFiles.createFolder(logFolder());
    writeIfChanged(original(), text);
  }

  @Override
  public void requestVerification() throws IOException {
    PrivateFiles.write(logFolder().resolve(NodeFiles.VERIFY), "");
  }

  /// Deletes the checksummed copy of the membership file. Call this before the log folder is
  /// replaced by the log folder of another cluster.
  void deleteCopy() throws IOException {
    Files.deleteIfExists(copy());
    PrivateFiles.sync(data);
  }

  private static void writeIfChanged(Path file, String text) throws IOException {
    if (!text(file).equals(text)) {
      PrivateFiles.write(file, text);
    }
  }

  private static String text(Path file) throws IOException {
    return Files.notExists(file) ? "" : new String(Files.readAllBytes(file), UTF_8);
  }

  private static String withChecksum(String text) {
    return ClusterHints.checksum(text.lines().toList()) + "\n" + text;
  }
}
