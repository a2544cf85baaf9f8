package io.relais.cluster.startup;

import io.relais.cluster.peer.Milestone;
import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores two small, optional files. One lists the first log entry of each recent Raft term (see
/// `Milestones`), and the other the last known IP addresses of the members. A node can run without
/// them, so a failure to read or write a file is only logged.
///
/// Owner: any thread, but only one thread at a time for each file.
public final class ClusterHints {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterHints.class);

  private interface Parser<T> {
    T parse(String[] words) throws IOException;
  }

  private final Path terms;
  private final Path addresses;

  public ClusterHints(Path data) {
    // in the log folder, so that the file is removed together with the log
    terms = data.resolve(NodeFiles.LOG_FOLDER).resolve("terms");
    addresses = data.resolve(DataDirectory.ADDRESSES);
  }

  public List<Milestone> readTerms() {
    return read(
        terms,
        3,
        words ->
            new Milestone(
                Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2])));
  }

  public void writeTerms(List<Milestone> starts) {
    write(
        terms,
        starts.stream()
            .map(start -> start.term() + " " + start.index() + " " + start.logTimeMillis()));
  }

  public Map<String, InetAddress> readAddresses() {
    Map<String, InetAddress> known = new TreeMap<>();
    read(addresses, 2, words -> Map.entry(words[0], InetAddress.getByName(words[1])))
        .forEach(host -> known.put(host.getKey(), host.getValue()));
    return known;
  }

  public void writeAddresses(Map<String, InetAddress> known) {
    write(
        addresses,
        known.entrySet().stream()
            .map(host -> host.getKey() + " " + host.getValue().getHostAddress()));
  }

  private static <T> List<T> read(Path file, int wordsPerLine, Parser<T> parser) {
    if (!Files.exists(file)) {
      return List.of();
    }
    try {
      List<String> lines = Files.readAllLines(file);
      if (lines.isEmpty() || !lines.getFirst().equals(checksum(lines.subList(1, lines.size())))) {
        throw new IOException("its checksum is wrong");
      }
      List<T> parsed = new ArrayList<>();
      for (String line : lines.subList(1, lines.size())) {
        parsed.add(parser.parse(line.split(" ", wordsPerLine)));
      }
      return parsed;
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("The file {} is ignored: {}", file, e.getMessage());
      return List.of();
    }
  }

  private static void write(Path file, Stream<String> content) {
    List<String> lines = new ArrayList<>(content.toList());
    lines.addFirst(checksum(lines));
    try {
      PrivateFiles.write(file, String.join("\n", lines) + "\n");
    } catch (IOException e) {
      LOG.warn("The file {} cannot be written: {}", file, e.toString());
    }
  }

  static String checksum(List<String> lines) {
    var checksum = new CRC32C();
    checksum.update(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
    return Long.toHexString(checksum.getValue());
  }
}
