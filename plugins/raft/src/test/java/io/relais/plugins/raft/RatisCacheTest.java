package io.relais.plugins.raft;

import static io.relais.plugins.raft.LoneNode.appendRequest;
import static io.relais.plugins.raft.LoneNode.assertConfirmed;
import static io.relais.plugins.raft.LoneNode.entry;
import static io.relais.plugins.raft.LoneNode.polling;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RatisCacheTest {
  @RegisterExtension final LoneNode node = new LoneNode();

  /// Ratis evicts segments when it begins a new one, and then only those that are on the disk. The
  /// stalled disk makes it miss these chances.
  @Test
  void a_cache_with_too_many_segments_shrinks_with_the_next_sync() throws IOException {
    CompletableFuture<Boolean> disk = node.stallDisk();
    node.openAsFollower();
    var request = appendRequest("n2", 7).setLeaderCommit(6);
    for (int index = 0; index <= 6; index++) {
      request.addEntries(entry(index + 1, index)); // each term begins a new segment
    }
    CompletableFuture<byte[]> response = node.send(request);
    assertThat(cachedClosedSegments()).isEqualTo(6);
    disk.complete(true);
    assertConfirmed(response);
    polling().until(() -> node.log().status().given() == 6);

    node.append(
        appendRequest("n2", 7, entry(7, 7)).setPreviousLog(TermIndex.valueOf(7, 6).toProto()));

    assertThat(cachedClosedSegments()).isLessThanOrEqualTo(2);
  }

  private long cachedClosedSegments() {
    RatisCache cache = new RatisInternals().cache;
    return LongStream.range(0, 6)
        .filter(index -> cache.locate(node.division(), index) instanceof EntryReader.Cached)
        .count();
  }
}
