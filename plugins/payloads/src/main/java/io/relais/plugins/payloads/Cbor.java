package io.relais.plugins.payloads;

import io.relais.formats.protobuf.ProtoReader;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.rule.Unreadable.Reason;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORParser;
import tools.jackson.dataformat.cbor.CBORReadFeature;

/// Reads CBOR into a tree. Byte strings are converted to Base64.
final class Cbor {
  private static final int BITS_MAX = 1_024;

  /// Tags with which a few bytes can refer to earlier data. They are rejected.
  private static final int[] REFERRING_TAGS = {29, 256, 0xDFFE, 0xDFFF};

  private static final CBORFactory CBOR =
      CBORFactory.builder()
          .enable(CBORReadFeature.DECODE_USING_STANDARD_NEGATIVE_BIGINT_ENCODING)
          .disable(TokenStreamFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(500)
                  .maxNumberLength(BITS_MAX / 8)
                  .build())
          .build();

  private Cbor() {}

  static @Nullable Object read(byte[] payload) throws Unreadable {
    try (var parser = (CBORParser) CBOR.createParser(ObjectReadContext.empty(), payload)) {
      parser.nextToken();
      Object tree = value(parser, new Trees.Budget(), 0);
      if (parser.nextToken() != null) {
        throw invalid("it has more than one value");
      }
      return tree;
    } catch (JacksonException e) {
      throw invalid(e.getOriginalMessage());
    } catch (RuntimeException
        | StackOverflowError e) { // the library throws these for some malformed input
      throw invalid(e.toString());
    }
  }

  private static @Nullable Object value(CBORParser parser, Trees.Budget budget, int depth)
      throws Unreadable {
    budget.count(depth);
    for (int tag : REFERRING_TAGS) {
      if (parser.getCurrentTags().contains(tag)) {
        throw invalid(
            "the tag "
                + tag
                + " is an extension; configure the sender to write plain maps and strings");
      }
    }
    return switch (parser.currentToken()) {
      case null -> throw invalid("it is truncated");
      case START_OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
          String key = parser.currentName();
          parser.nextToken();
          members.put(key, value(parser, budget, depth + 1));
        }
        yield members;
      }
      case START_ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          elements.add(value(parser, budget, depth + 1));
        }
        yield elements;
      }
      case VALUE_STRING -> parser.getString();
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser.getNumberValueExact());
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_EMBEDDED_OBJECT ->
          parser.getEmbeddedObject() instanceof byte[] bytes
              ? Base64.getEncoder().encodeToString(bytes)
              : null;
      default -> null;
    };
  }

  private static Number number(Number number) {
    return switch (number) {
      case Float small -> ProtoReader.decimal(small);
      case BigDecimal decimal -> decimal.doubleValue();
      case BigInteger big when big.bitLength() < Long.SIZE -> big.longValue();
      case BigInteger big when big.bitLength() > BITS_MAX -> Double.NaN;
      default -> number;
    };
  }

  private static Unreadable invalid(String problem) {
    return new Unreadable(
        Reason.INVALID_PAYLOAD, "The payload cannot be read as CBOR: " + problem + ".");
  }
}
