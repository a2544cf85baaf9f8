package io.relais.rest;

import io.relais.broker.access.ByteBudget;
import io.relais.formats.GzipInput;
import io.relais.runtime.problem.ApiException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/// The body of a request that uploads data to a [ForeignEndpoint], such as an InfluxDB write. The
/// body is read and decompressed completely before it is processed, so that a truncated or
/// oversized request changes nothing, and a slow client holds no lock.
///
/// Owner: the thread of the request. Limits: [#BYTES_MAX] after decompression. All bytes beyond the
/// first [#PIECE_BYTES] are charged to a shared memory budget. They are charged as they arrive,
/// because a chunked request does not declare its size.
final class DataBody implements AutoCloseable {
  /// The same as InfluxDB's default limit.
  static final int BYTES_MAX = 25_000_000;

  private static final int PIECE_BYTES = 64 << 10;

  private final ByteBudget budget;
  private long taken;
  private long length;

  DataBody(ByteBudget budget) {
    this.budget = budget;
  }

  /// @param encoding the value of the `Content-Encoding` header
  InputStream read(InputStream body, @Nullable String encoding) throws IOException {
    // Some writers name their character set here, which InfluxDB ignores.
    if (encoding == null || encoding.matches("(?i)(identity|utf-?8)?")) {
      return readPieces(body);
    }
    if (!encoding.equalsIgnoreCase("gzip")) {
      throw ApiException.badRequest(
          "The content encoding '" + encoding + "' is not supported; use gzip or none");
    }
    try (var plain = new GzipInput(readPieces(body))) {
      return readPieces(plain);
    } catch (ZipException | EOFException e) {
      throw ApiException.badRequest("The body is not valid gzip: " + e.getMessage());
    }
  }

  /// Returns the decompressed length of the body that [#read] has returned.
  long length() {
    return length;
  }

  private InputStream readPieces(InputStream source) throws IOException {
    List<InputStream> pieces = new ArrayList<>();
    length = 0;
    for (byte[] piece = source.readNBytes(PIECE_BYTES);
        piece.length > 0;
        piece = source.readNBytes(PIECE_BYTES)) {
      length += piece.length;
      // A body that would exceed the shared memory budget on its own is rejected as too large, and
      // not as a temporary overload, because a retry could never succeed.
      if (length > BYTES_MAX || taken + piece.length > ApiRouter.LARGE_BYTES_MAX) {
        throw LimitException.tooLarge(BYTES_MAX);
      }
      if (!pieces.isEmpty()) {
        if (!budget.take(piece.length)) {
          throw LimitException.tooManyLargeBodies();
        }
        taken += piece.length;
      }
      pieces.add(new ByteArrayInputStream(piece));
    }
    return new SequenceInputStream(Collections.enumeration(pieces));
  }

  @Override
  public void close() {
    budget.giveBack(taken);
  }
}
