package io.relais.cli.mosquitto;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the broker-wide options that do not concern access control: the store, limits and
/// logging.
///
/// Owner: one import.
final class GeneralOptions {
  private static final long PAYLOAD_BYTES_MAX = 268_435_455;
  private static final long EXPIRY_HOURS_MAX = 0xFFFF_FFFEL / 3_600;

  private static final Set<String> CONVERTED =
      Set.of(
          "connection_messages",
          "log_dest",
          "log_type",
          "max_inflight_messages",
          "max_keepalive",
          "max_packet_size",
          "max_queued_bytes",
          "max_queued_messages",
          "message_size_limit",
          "per_listener_settings",
          "persistence",
          "persistence_location",
          "persistent_client_expiration",
          "queue_qos0_messages",
          "sys_interval",
          "upgrade_outgoing_qos");

  /// The notes to report for options that are not converted.
  private static final Map<String, String> NOTES =
      Map.ofEntries(
          needless("allow_duplicate_messages", "a client gets each message once"),
          needless("auth_plugin_deny_special_chars", "names are never wildcards here"),
          needless("autosave_interval", "Relais saves changes as they happen"),
          needless("autosave_on_changes", "Relais saves changes as they happen"),
          needless("log_facility", "the log goes to standard error"),
          needless("log_timestamp", "every log line has a timestamp"),
          needless("log_timestamp_format", "every log line has a timestamp"),
          needless("persistence_file", "the store is a folder of files"),
          needless(
              "pid_file",
              "the process stays in the foreground, so its parent knows the process ID"),
          needless("set_tcp_nodelay", "it is always set"),
          needless("user", "the process runs as the user who starts it"),
          needless("websockets_headers_size", "Relais has its own header size limit"),
          needless("websockets_log_level", "there is no separate WebSocket log"),
          lacking("allow_zero_length_clientid", "a client without an ID gets one"),
          lacking("auto_id_prefix", "generated client IDs begin with relais-"),
          lacking(
              "check_retain_source",
              "a retained message is kept if its publisher loses its permissions"),
          lacking("max_inflight_bytes", "only the number of messages in flight has a limit"),
          lacking("memory_limit", "set -Xmx in RELAIS_JVM_OPTIONS"),
          lacking(
              "retain_available", "clients may retain messages, unless an access rule denies it"));

  private final Map<String, Line> options = new LinkedHashMap<>();
  private final List<Line> logTypes = new ArrayList<>();
  private final Report report;

  GeneralOptions(Report report) {
    this.report = report;
  }

  private static Map.Entry<String, String> needless(String key, String reason) {
    return Map.entry(key, "is not needed: " + reason);
  }

  private static Map.Entry<String, String> lacking(String key, String instead) {
    return Map.entry(key, "has no counterpart: " + instead);
  }

  static boolean has(String key) {
    return CONVERTED.contains(key) || NOTES.containsKey(key);
  }

  void add(String key, Line line) {
    String note = NOTES.get(key);
    if (note != null) {
      report.note(line, note);
    } else if (key.equals("log_type")) {
      logTypes.add(line);
    } else {
      options.put(key, line);
    }
  }

  void addStoreTo(Map<String, Object> configuration) throws IOException {
    Line persistence = options.get("persistence");
    if (persistence != null && !persistence.flag()) {
      configuration.put("store", "memory");
    }
    Line location = options.get("persistence_location");
    if (location != null) {
      var data = location.path().resolve("relais");
      configuration.put("data", data);
      report.note(
          location,
          "becomes data: "
              + data
              + ". The retained messages and sessions in mosquitto.db are not imported");
    }
  }

  Map<String, Object> limits(List<ListenerSection> listeners) throws IOException {
    Map<String, Object> limits = new LinkedHashMap<>();
    long payload =
        Math.min(
            limit("message_size_limit", PAYLOAD_BYTES_MAX),
            limit("max_packet_size", PAYLOAD_BYTES_MAX));
    limits.put("payload-bytes", payload);
    Line packet = options.get("max_packet_size");
    if (packet != null) {
      report.note(
          packet, "limits the whole packet, but limits.payload-bytes limits only the payload");
    }
    if (options.containsKey("max_inflight_messages")) {
      limits.put("max-inflight", limit("max_inflight_messages", 65_535));
    }
    addQueueLimitsTo(limits, payload);
    List<Long> aliases = numbers(listeners, "max_topic_alias");
    aliases.stream()
        .max(Long::compare)
        .ifPresent(highest -> limits.put("topic-alias", Math.clamp(highest, 0, 65_535)));
    // Default to 0, because mosquitto 2.0 sends no topic aliases, so its clients may not handle
    // them correctly.
    long outbound =
        numbers(listeners, "max_topic_alias_broker").stream().min(Long::compare).orElse(0L);
    limits.put("topic-alias-outbound", Math.clamp(outbound, 0, 65_535));
    Line keepAlive = options.get("max_keepalive");
    if (keepAlive != null) {
      limits.put("keep-alive", Math.clamp(keepAlive.integer(), 0, 65_535) + "s");
    }
    Line expiry = options.get("persistent_client_expiration");
    if (expiry != null) {
      limits.put("session-expiry", Math.min(hours(expiry), EXPIRY_HOURS_MAX) + "h");
    }
    return limits;
  }

  /// Queues drop messages only if the file limits them. Mosquitto's default limit is not copied,
  /// because nobody has asked for it.
  private void addQueueLimitsTo(Map<String, Object> limits, long payloadBytes) throws IOException {
    Line messages = options.get("max_queued_messages");
    Line size = options.get("max_queued_bytes");
    Line limiting = isLimit(messages) ? messages : isLimit(size) ? size : null;
    // With `queue-full`, the default of an omitted setting would be a limit too.
    if (messages != null || limiting != null) {
      limits.put("queue-messages", limit("max_queued_messages", MosquittoImport.MANY));
    }
    if (size != null || limiting != null) {
      long bytes = limit("max_queued_bytes", 1L << 50);
      limits.put("queue-bytes", Math.max(bytes, Math.max(payloadBytes, 1_024)));
      if (size != null && bytes < payloadBytes) {
        report.note(size, "is less than the maximum payload size, so it was raised to that size");
      }
    }
    if (limiting != null) {
      limits.put("queue-full", "drop-oldest");
      report.note(
          limiting,
          "makes a full queue drop its oldest message, where mosquitto drops the newest. Remove"
              + " limits.queue-full to keep all messages");
    }
  }

  /// Whether an option that becomes `upgrade-qos` is true. If so, reports the difference.
  private boolean isOn(String key, String difference) throws IOException {
    Line line = options.get(key);
    if (line == null || !line.flag()) {
      return false;
    }
    report.note(
        line, "becomes upgrade-qos for all topics in mqtt.topic-options, but " + difference);
    return true;
  }

  private static boolean isLimit(@Nullable Line line) throws IOException {
    return line != null && line.integer() > 0;
  }

  /// @param max the upper bound, which is also returned if the option is absent or unlimited
  private long limit(String key, long max) throws IOException {
    Line line = options.get(key);
    return line == null || line.integer() <= 0 ? max : Math.min(line.integer(), max);
  }

  private static List<Long> numbers(List<ListenerSection> listeners, String key)
      throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (ListenerSection listener : listeners) {
      Line line = listener.option(key);
      if (line != null) {
        numbers.add(line.integer());
      }
    }
    return numbers;
  }

  private static long hours(Line line) throws IOException {
    Matcher written = Pattern.compile("(\\d{1,9})\\s*([hdwmy])").matcher(line.value());
    if (!written.lookingAt()) {
      throw line.error("is '" + line.firstWord() + "'; write a duration like 14d");
    }
    return Long.parseLong(written.group(1))
        * switch (written.group(2)) {
          case "h" -> 1;
          case "d" -> 24;
          case "w" -> 7 * 24;
          case "m" -> 30 * 24;
          default -> 365 * 24;
        };
  }

  Map<String, Object> mqtt(List<ListenerSection> listeners) throws IOException {
    Map<String, Object> mqtt = new LinkedHashMap<>();
    mqtt.put("control-characters", "refuse");
    Line sys = options.get("sys_interval");
    if (sys != null) {
      mqtt.put("sys-interval", Math.clamp(sys.integer(), 0, 65_535) + "s");
    }
    boolean queues =
        isOn(
            "queue_qos0_messages",
            "subscriptions and bridge topics with QoS 0 still have no queue");
    if (isOn("upgrade_outgoing_qos", "no message is raised to QoS 2") || queues) {
      mqtt.put("topic-options", List.of(new TreeMap<>(Map.of("filter", "#", "upgrade-qos", true))));
    }
    // In Relais, one value applies to all listeners. Use the highest, so that no client is locked
    // out.
    List<Long> qos = numbers(listeners, "max_qos");
    long maxQos = qos.size() < listeners.size() ? 2 : qos.stream().max(Long::compare).orElse(2L);
    if (maxQos < 2) {
      mqtt.put("max-qos", Math.max(0, maxQos));
    }
    for (ListenerSection listener : listeners) {
      Line maxQosLine = listener.option("max_qos");
      if (maxQosLine != null && maxQosLine.integer() < maxQos) {
        report.note(
            maxQosLine, "is the same for all listeners here, so this one accepts QoS " + maxQos);
      }
    }
    return mqtt;
  }

  Map<String, Object> log() throws IOException {
    Map<String, Object> log = new LinkedHashMap<>();
    List<String> levels = List.of("error", "warn", "info", "debug");
    logTypes.stream()
        .mapToInt(
            line ->
                switch (line.firstWord()) {
                  case "none", "error" -> 0;
                  case "warning" -> 1;
                  case "notice", "information" -> 2;
                  default -> 3;
                })
        .max()
        .ifPresent(rank -> log.put("level", levels.get(rank)));
    log.put("refusals", true);
    Line connections = options.get("connection_messages");
    if (connections != null && connections.flag()) {
      log.put("connections", true);
    }
    Line to = options.get("log_dest");
    if (to != null && !to.firstWord().equals("stderr")) {
      report.note(
          to, to.value() + ": the log goes to standard error; the service manager keeps it");
    }
    return log;
  }
}
