package io.relais.cluster.peer;

import io.relais.cluster.peer.Peers.Request;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Lets the nodes copy files from each other. Each kind of transfer has a name. A transfer may take
/// any amount of time, but fails if it makes no progress for ten seconds.
///
/// Owner: any thread.
public final class Transfers {
  /// The side of a transfer that has the files. It runs on its own thread.
  public interface Source {
    void answer(String to, DataInputStream in, DataOutputStream out) throws IOException;
  }

  /// The side of a transfer that requests the files.
  public interface Download<T> {
    T run(DataInputStream in, DataOutputStream out) throws IOException;
  }

  private final Peers peers;
  private final Map<String, Source> sources = new ConcurrentHashMap<>();

  Transfers(Peers peers) {
    this.peers = peers;
  }

  public void offer(String kind, Source source) {
    sources.put(kind, source);
  }

  /// Whether a node responded to its last check.
  public boolean isReachable(String other) {
    return peers.present().containsKey(other);
  }

  /// Requests a transfer from another node.
  ///
  /// @throws IOException if the transfer fails, or the other node does not offer this kind yet
  public <T> T ask(String other, String kind, Download<T> download) throws IOException {
    Link link = peers.openWatched(other, Request.TRANSFER);
    try (link.socket) {
      link.out.writeUTF(kind);
      link.out.flush();
      return download.run(link.in, link.out);
    }
  }

  void respond(String other, String kind, Link link) throws IOException {
    Source source = sources.get(kind);
    if (source != null) {
      source.answer(other, link.in, link.out);
    }
  }

  /// Sends files, which must not change during the transfer.
  ///
  /// @param present the number of bytes of each file that the other node already has, keyed by file
  ///   name
  public static void send(List<Path> files, Map<String, Long> present, DataOutputStream out)
      throws IOException {
    out.writeInt(files.size());
    for (Path file : files) {
      String name = file.getFileName().toString();
      long from = present.getOrDefault(name, 0L);
      out.writeUTF(name);
      out.writeLong(Files.size(file) - from);
      try (InputStream bytes = Files.newInputStream(file)) {
        bytes.skipNBytes(from);
        bytes.transferTo(out);
      }
    }
    out.flush();
  }

  /// Appends the data from [#send] to the files in a folder. Does not sync the files.
  public static void receive(DataInputStream in, Path into) throws IOException {
    byte[] buffer = new byte[Link.BUFFER_BYTES];
    for (int files = in.readInt(); files > 0; files--) {
      Path file = into.resolve(requireFileName(in.readUTF()));
      long left = in.readLong();
      try (OutputStream out =
          Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
        while (left > 0) {
          int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
          if (read < 0) {
            throw new EOFException("The connection ended in the middle of " + file.getFileName());
          }
          out.write(buffer, 0, read);
          left -= read;
        }
      }
    }
  }

  /// Checks that the string is a plain file name, without a path.
  private static String requireFileName(String name) throws IOException {
    if (!name.matches("[A-Za-z0-9_.-]+") || name.startsWith(".")) {
      throw new IOException("The other node sent a file named '" + name + "'");
    }
    return name;
  }
}
