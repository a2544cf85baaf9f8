package io.relais.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.ByteBudget;
import io.relais.protocol.FuzzTarget;
import io.relais.runtime.problem.ApiException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Fuzzes compressed request bodies, and with them the gzip reader that imports use too.
class GzipFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    byte[] member = DataBodyTest.gzip("m v=1\n");
    var several = new ByteArrayOutputStream();
    several.writeBytes(member);
    several.writeBytes(DataBodyTest.gzip(""));
    several.writeBytes(new byte[9]);
    byte[] withOptionalParts = member.clone();
    withOptionalParts[3] = 2 | 4 | 8 | 16;
    return List.of(
        member, several.toByteArray(), withOptionalParts, DataBodyTest.gzip("a".repeat(2 << 20)));
  }

  @Override
  public void parse(byte[] input) throws IOException {
    try (var body = new DataBody(new ByteBudget(1 << 20))) {
      long bytes =
          body.read(new ByteArrayInputStream(input), "gzip")
              .transferTo(OutputStream.nullOutputStream());
      assertThat(bytes).isEqualTo(body.length());
    } catch (ApiException e) {
      assertThat(e.status()).isIn(400, 413, 503);
    }
  }
}
