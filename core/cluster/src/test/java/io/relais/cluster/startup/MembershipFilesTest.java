package io.relais.cluster.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.cluster.membership.Membership;
import io.relais.cluster.membership.Membership.Phase;
import io.relais.cluster.peer.Presence;
import io.relais.cluster.peer.Roster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The cluster nodes in these tests have no log files, as if their log were external or they had
/// not copied it yet.
class MembershipFilesTest {
  private final Path data;
  private final MembershipFiles files;

  MembershipFilesTest(@TempDir Path data) {
    this.data = data;
    this.files = new MembershipFiles(data);
  }

  private static Membership member(String cluster, String logType) {
    Roster founders =
        Roster.ofFounders(Map.of("n1", InetSocketAddress.createUnresolved("n1.example", 7883)));
    var roster = new Roster(0, 1, founders.seats());
    return new Membership(Phase.MEMBER, UUID.fromString(cluster), "n1", roster, logType);
  }

  @ParameterizedTest
  @ValueSource(strings = {Presence.OWN_LOG, "redis"})
  void no_flipped_bit_changes_the_membership(String logType) throws IOException {
    Membership intact = member("0c7d5a52-3f0e-4b1c-9a44-6d2e8f1b7c30", logType);
    files.write(intact);

    for (Path file : List.of(data.resolve("membership"), data.resolve("log/cluster"))) {
      byte[] bytes = Files.readAllBytes(file);
      for (int bit = 0; bit < 8 * bytes.length; bit++) {
        byte[] flipped = bytes.clone();
        flipped[bit / 8] ^= (byte) (1 << bit % 8);
        Files.write(file, flipped);
        assertThat(files.read()).as("bit %d of %s", bit, file).isEqualTo(intact);
      }
      Files.write(file, bytes);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"DIFFERING", "CLONE"})
  void an_older_original_does_not_clear_a_mark(Phase mark) throws IOException {
    Membership before = member("0c7d5a52-3f0e-4b1c-9a44-6d2e8f1b7c30", Presence.OWN_LOG);
    files.write(before.in(mark));

    Files.writeString(data.resolve("log/cluster"), before.encode());

    assertThat(files.read()).isEqualTo(before.in(mark));
  }

  @ParameterizedTest
  @ValueSource(strings = {Presence.OWN_LOG, "redis"})
  void a_cluster_that_version_1_2_has_recovered_replaces_the_copy(String logType)
      throws IOException {
    files.write(member("0c7d5a52-3f0e-4b1c-9a44-6d2e8f1b7c30", logType));
    Membership recovered = member("e19b6c07-88d2-4f63-b5a1-02c47d9e3a58", logType);

    Files.writeString(data.resolve("log/cluster"), recovered.encode());

    assertThat(files.read()).isEqualTo(recovered);
  }
}
