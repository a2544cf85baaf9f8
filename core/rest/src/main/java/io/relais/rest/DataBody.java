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

/// The body of a request to a [ForeignEndpoint] that takes data. It is read and decompressed
/// completely first, so that a truncated or oversized request changes nothing, and a slow client
/// holds no lock.
///
/// Owner: the thread of the request. Limits: [#BYTES_MAX] after decompression. Every piece after
/// the first counts in a shared budget as it arrives, because clients that send chunks announce no
/// size.
final class DataBody implements AutoCloseable {
  /// The default of InfluxDB.
  static final int BYTES_MAX = 25_000_000;

  private static final int PIECE_BYTES = 64 << 10;

  private final ByteBudget budget;
  private long taken;

  DataBody(ByteBudget budget) {
    this.budget = budget;
  }

  /// @param encoding the header `Content-Encoding`
  InputStream read(InputStream body, @Nullable String encoding) throws IOException {
    if (encoding == null || encoding.equalsIgnoreCase("identity")) {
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

  private InputStream readPieces(InputStream source) throws IOException {
    List<InputStream> pieces = new ArrayList<>();
    long length = 0;
    for (byte[] piece = source.readNBytes(PIECE_BYTES);
        piece.length > 0;
        piece = source.readNBytes(PIECE_BYTES)) {
      length += piece.length;
      // A body that needs more than the whole budget must not be told to try again.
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
