package io.relais.systemtests.durability.room;

import static io.relais.systemtests.durability.room.Destination.BRIDGE;
import static io.relais.systemtests.durability.room.Destination.NAMED_QUEUE;
import static io.relais.systemtests.durability.room.Destination.SESSION;
import static io.relais.systemtests.durability.room.Destination.SHARED_GROUP;
import static io.relais.systemtests.durability.room.Destination.SINK;
import static io.relais.systemtests.durability.room.Destination.WEBHOOK;
import static io.relais.systemtests.durability.room.Site.Ending.KILL;
import static io.relais.systemtests.durability.room.Site.Ending.STOP;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fills one [Destination] after the other through every [Way], with a restart or a kill while each
/// is full. Every acknowledged message must arrive in the end, and every point must reach the
/// history. A small queue and a small backlog must accept each message meanwhile, and every way
/// must resume.
///
/// CI fills all destinations in a small store, and one on a small disk and in a cluster. The
/// `release` suite has the other combinations.
@Tag("faults")
class FullStoreTest {
  private static final long SEED = Long.getLong("relais.seed", 1);
  private static final List<Destination> ALL =
      List.of(SESSION, NAMED_QUEUE, SHARED_GROUP, BRIDGE, SINK, WEBHOOK);

  @TempDir private Path home;
  private final List<Path> mounted = new ArrayList<>();

  @AfterEach
  void unmount() {
    mounted.forEach(disk -> Commands.run("umount", "-l", disk.toString()));
  }

  @Test
  void a_small_store_loses_nothing() {
    fillStore(1, ALL, STOP);
  }

  @Test
  @Tag("release")
  void a_small_disk_loses_nothing_for_a_session() throws IOException {
    fillDisk(1, 192, List.of(SESSION));
  }

  @Test
  @Tag("release")
  void a_small_store_on_three_nodes_loses_nothing_for_a_session() {
    fillStore(3, List.of(SESSION), STOP);
  }

  @Test
  @Tag("release")
  void a_small_store_in_memory_loses_nothing() {
    try (var scenario = new Scenario(SEED, 1, home, Room.SMALL_STORE_IN_MEMORY, STOP)) {
      scenario.run(ALL);
    }
  }

  @Test
  @Tag("release")
  void a_small_store_on_three_nodes_loses_nothing() {
    fillStore(3, ALL, STOP);
  }

  @Test
  @Tag("release")
  void a_small_store_loses_nothing_when_killed() {
    fillStore(1, ALL, KILL);
  }

  @Test
  @Tag("release")
  void a_small_store_on_three_nodes_loses_nothing_when_killed() {
    fillStore(3, ALL, KILL);
  }

  @Test
  @Tag("release")
  void a_small_disk_loses_nothing() throws IOException {
    fillDisk(1, 320, ALL);
  }

  @Test
  @Tag("release")
  void small_disks_on_three_nodes_lose_nothing() throws IOException {
    fillDisk(3, 512, ALL);
  }

  private void fillStore(int nodes, List<Destination> destinations, Site.Ending ending) {
    try (var scenario = new Scenario(SEED, nodes, home, Room.SMALL_STORE, ending)) {
      scenario.run(destinations);
    }
  }

  /// @param mebibytes the size of each disk. The history writes only while 128 MiB are free
  private void fillDisk(int nodes, int mebibytes, List<Destination> destinations)
      throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount a file system");
    for (String name : Site.NAMES.subList(0, nodes)) {
      Path disk = Files.createDirectory(home.resolve(name));
      String size = "size=" + mebibytes + "m";
      Commands.run("mount", "-t", "tmpfs", "-o", size, "tmpfs", disk.toString());
      mounted.add(disk);
    }
    try (var scenario = new Scenario(SEED, nodes, home, Room.SMALL_DISK, KILL)) {
      scenario.run(destinations);
    }
  }
}
