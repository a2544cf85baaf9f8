package io.relais.plugins.payloads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.relais.formats.protobuf.ProtoReader;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.msgpack.core.ExtensionTypeHeader;
import org.msgpack.core.MessageFormat;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessagePackException;
import org.msgpack.core.MessageUnpacker;

/// Reads MessagePack into a tree. Binary values are converted to Base64, and timestamps to ISO
/// 8601.
///
/// Owner: the thread that reads the message.
final class MessagePackReader {
  private final Trees.Budget budget = new Trees.Budget();
  private final MessageUnpacker from;
  private final int length;

  private MessagePackReader(MessageUnpacker from, int length) {
    this.from = from;
    this.length = length;
  }

  static @Nullable Object read(byte[] payload) throws Unreadable {
    try (MessageUnpacker from = MessagePack.newDefaultUnpacker(payload)) {
      Object tree = new MessagePackReader(from, payload.length).value(0);
      if (from.hasNext()) {
        throw invalid("it has more than one value");
      }
      return tree;
    } catch (IOException | MessagePackException | DateTimeException | ArithmeticException e) {
      throw invalid(requireNonNullElse(e.getMessage(), "it is truncated"));
    }
  }

  private @Nullable Object value(int depth) throws IOException, Unreadable {
    budget.count(depth);
    MessageFormat format = from.getNextFormat();
    return switch (format.getValueType()) {
      case NIL -> {
        from.unpackNil();
        yield null;
      }
      case BOOLEAN -> from.unpackBoolean();
      case INTEGER ->
          format == MessageFormat.UINT64
              ? ProtoReader.unsigned(from.unpackBigInteger().longValue())
              : from.unpackLong();
      case FLOAT ->
          format == MessageFormat.FLOAT32
              ? ProtoReader.decimal(from.unpackFloat())
              : from.unpackDouble();
      case STRING -> new String(bytes(from.unpackRawStringHeader()), UTF_8);
      case BINARY -> Base64.getEncoder().encodeToString(bytes(from.unpackBinaryHeader()));
      case ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        for (int left = from.unpackArrayHeader(); left > 0; left--) {
          elements.add(value(depth + 1));
        }
        yield elements;
      }
      case MAP -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (int left = from.unpackMapHeader(); left > 0; left--) {
          Object key = value(depth + 1);
          if (key == null || Trees.isContainer(key)) {
            throw invalid("a key is neither a string nor a number");
          }
          members.put(Trees.text(key), value(depth + 1));
        }
        yield members;
      }
      case EXTENSION -> {
        ExtensionTypeHeader header = from.unpackExtensionTypeHeader();
        yield header.isTimestampType()
            ? from.unpackTimestamp(header).toString()
            : Base64.getEncoder().encodeToString(bytes(header.getLength()));
      }
    };
  }

  /// Checks the length first, because the library would allocate any length that the payload
  /// declares.
  private byte[] bytes(int count) throws IOException, Unreadable {
    if (count > length) {
      throw invalid("it is truncated");
    }
    return from.readPayload(count);
  }

  private static Unreadable invalid(String problem) {
    return new Unreadable(
        Reason.INVALID_PAYLOAD, "The payload cannot be read as MessagePack: " + problem + ".");
  }
}
