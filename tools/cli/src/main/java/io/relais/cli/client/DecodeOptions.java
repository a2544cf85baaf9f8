package io.relais.cli.client;

import static java.util.Objects.requireNonNullElse;

import io.relais.formats.SavedText;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.protocol.Mount;
import io.relais.server.PayloadPrinter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that control how `sub` decodes binary payloads.
///
/// Owner: the main thread while the options are parsed, then the event loop.
final class DecodeOptions {
  @Option(
      names = "--decode",
      paramLabel = "FORMAT",
      arity = "0..1",
      fallbackValue = "auto",
      description =
          "Print binary payloads as JSON. FORMAT is cbor, msgpack or sparkplug. By default, it is"
              + " detected from the content type, topic or payload.")
  @Nullable String format;

  @Option(
      names = "--proto",
      paramLabel = "FILE",
      description = "Decode Protobuf with this .proto file.")
  @Nullable Path proto;

  @Option(
      names = "--proto-message",
      paramLabel = "NAME",
      description =
          "Message type in the .proto file. Default: the type that no other message contains.")
  @Nullable String protoMessage;

  private @Nullable PayloadPrinter printer;

  void check(ConnectOptions options) {
    String formatName = requireNonNullElse(format, "auto");
    if (!formatName.matches(proto == null ? "auto|cbor|msgpack|sparkplug" : "auto|protobuf")
        || (proto == null && protoMessage != null)) {
      throw options.usageError(
          "Use either --decode, alone or with cbor, msgpack or sparkplug, or --proto FILE.");
    }
    try {
      printer =
          format == null && proto == null
              ? null
              : new PayloadPrinter(
                  formatName, proto == null ? null : SavedText.read(proto), protoMessage);
    } catch (IOException e) {
      throw options.usageError("--proto " + proto + " does not exist, or cannot be read.");
    } catch (IllegalArgumentException e) {
      throw options.usageError(proto + " " + e.getMessage() + ".");
    }
  }

  /// Returns additional filters for the Sparkplug birth messages, which are needed to decode the
  /// Sparkplug messages that match `filters`. Returns an empty list if decoding is off.
  List<String> birthFilters(List<String> filters) {
    return printer == null
        ? List.of()
        : filters.stream()
            .flatMap(
                filter -> Stream.ofNullable(filter.equals("#") ? "" : Sparkplug.prefixOf(filter)))
            .filter(prefix -> !prefix.startsWith("$"))
            .distinct()
            .flatMap(DecodeOptions::birthFiltersBelow)
            .toList();
  }

  /// Returns the filters for all Sparkplug birth messages under a topic prefix.
  ///
  /// @param prefix the prefix of a tenant's topics, such as `acme/`, or an empty string for no
  ///   prefix
  private static Stream<String> birthFiltersBelow(String prefix) {
    return Stream.of(
            Sparkplug.CERTIFICATES + "#",
            Sparkplug.NAMESPACE + "+/NBIRTH/+",
            Sparkplug.NAMESPACE + "+/DBIRTH/+/+")
        .map(filter -> prefix.isEmpty() ? filter : new Mount(prefix).mounted(filter));
  }

  void observe(Message message) {
    if (printer != null) {
      printer.see(message.topic(), message.payload());
    }
  }

  Message decoded(Message message, Consumer<String> warnings) {
    return printer == null
        ? message
        : message.withPayload(
            printer.decode(
                message.topic(),
                message.payload(),
                message.properties().contentType(),
                reason -> warnings.accept("Warning: " + reason)));
  }
}
