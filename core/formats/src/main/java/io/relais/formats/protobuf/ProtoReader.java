package io.relais.formats.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one Protobuf message. It allocates memory only for bytes that are actually
/// present, whatever a length claims.
///
/// Owner: the thread that reads. Limits: [#DEPTH_MAX] levels, and [#FIELDS_MAX] fields including
/// those of all nested messages.
public final class ProtoReader {
  public static final int VARINT = 0;
  public static final int FIXED_64 = 1;
  public static final int SIZED = 2;
  public static final int FIXED_32 = 5;

  private static final int DEPTH_MAX = 32;
  private static final int FIELDS_MAX = 200_000;

  private final byte[] bytes;
  private final int end;
  private final int depth;
  private final ProtoReader outermost;
  private int fields;
  private int at;
  private int field;
  private int type;

  public ProtoReader(byte[] bytes) {
    this(bytes, 0, bytes.length, null);
  }

  private ProtoReader(byte[] bytes, int at, int end, @Nullable ProtoReader outer) {
    this.bytes = bytes;
    this.at = at;
    this.end = end;
    depth = outer == null ? 0 : outer.depth + 1;
    outermost = outer == null ? this : outer.outermost;
  }

  public boolean hasNext() {
    return at < end;
  }

  /// Moves to the next field. The caller must then read or skip its value.
  ///
  /// @return the field number
  public int next() throws InvalidProtobufException {
    long tag = varint();
    if (tag < 8 || tag > 0xFFFF_FFFFL) {
      throw invalid("a field tag is invalid");
    }
    field = (int) (tag >>> 3);
    nextPacked((int) tag & 7);
    return field;
  }

  /// Moves to the next value of a packed list.
  public void nextPacked(int wireType) throws InvalidProtobufException {
    if (++outermost.fields > FIELDS_MAX) {
      throw invalid("there are more than 200,000 values");
    }
    type = wireType;
  }

  public int wireType() {
    return type;
  }

  /// Reads the raw bits of a number. A 32-bit value is not sign-extended.
  public long number(int wireType) throws InvalidProtobufException {
    expect(wireType);
    if (wireType == VARINT) {
      return varint();
    }
    int from = take(wireType == FIXED_32 ? 4 : 8);
    long bits = 0;
    for (int i = at - 1; i >= from; i--) {
      bits = bits << 8 | (bytes[i] & 0xFF);
    }
    return bits;
  }

  public byte[] bytes() throws InvalidProtobufException {
    int from = takeSized();
    return Arrays.copyOfRange(bytes, from, at);
  }

  public String text() throws InvalidProtobufException {
    int from = takeSized();
    return new String(bytes, from, at - from, UTF_8);
  }

  /// Returns a reader for a nested message or a packed list.
  public ProtoReader inner() throws InvalidProtobufException {
    if (depth == DEPTH_MAX) {
      throw invalid("there are more than " + DEPTH_MAX + " levels");
    }
    int from = takeSized();
    return new ProtoReader(bytes, from, at, this);
  }

  public void skip() throws InvalidProtobufException {
    switch (type) {
      case VARINT, FIXED_32, FIXED_64 -> number(type);
      default -> takeSized();
    }
  }

  /// Converts a float to the decimal number that the sender meant: 21.3, not 21.299999237060547.
  public static double decimal(float number) {
    return Double.parseDouble(Float.toString(number));
  }

  public static Number unsigned(long bits) {
    return bits >= 0 ? Long.valueOf(bits) : new BigInteger(Long.toUnsignedString(bits));
  }

  private int takeSized() throws InvalidProtobufException {
    expect(SIZED);
    return take(varint());
  }

  private void expect(int wireType) throws InvalidProtobufException {
    if (type != wireType) {
      throw invalid("field " + field + " does not match its type in the schema");
    }
  }

  private long varint() throws InvalidProtobufException {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = bytes[take(1)];
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw invalid("a number is too long");
  }

  /// Consumes `count` bytes.
  ///
  /// @return the position of the first of them
  private int take(long count) throws InvalidProtobufException {
    if (count < 0 || count > end - at) {
      throw invalid("a value is cut off");
    }
    at += (int) count;
    return at - (int) count;
  }

  private InvalidProtobufException invalid(String problem) {
    return new InvalidProtobufException(problem + " at byte " + at);
  }
}
