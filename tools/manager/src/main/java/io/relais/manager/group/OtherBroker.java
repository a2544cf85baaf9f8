package io.relais.manager.group;

import java.io.IOException;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/// A broker that the manager can install instead of Relais, from its official image.
public enum OtherBroker {
  EMQX(
      "=",
      "EMQX_\\w+",
      "EMQX_LOG__CONSOLE_HANDLER__LEVEL: info",
      """
      EMQX_NODE_NAME=emqx@127.0.0.1
      EMQX_AUTHENTICATION__1__MECHANISM=password_based
      EMQX_AUTHENTICATION__1__BACKEND=built_in_database
      """),
  MOSQUITTO(
      " ",
      "(?!(listener|protocol|port|bind_address)$)[a-z_]+",
      "max_queued_messages: 10000",
      """
      allow_anonymous false
      password_file /mosquitto/data/passwords
      persistence true
      persistence_location /mosquitto/data/
      listener 1883
      listener 8083
      protocol websockets
      """);

  private static final Pattern IMAGE =
      Pattern.compile(
          "(?:\\w[\\w.:-]*/)*(\\w[\\w.-]*)(?::(\\w[\\w.-]{0,63}))?(?:@sha256:\\p{XDigit}{64})?");

  /// Matches the options that Mosquitto applies to the preceding `listener` line. They must be
  /// written below such a line, or Mosquitto opens port 1883 twice.
  private static final Pattern LISTENER_OPTION =
      Pattern.compile(
          "bind_interface|http_dir|max_(connections|qos|topic_alias)|mount_point|socket_domain"
              + "|use_\\w+_as_\\w+|(ca|cert|crl|dhparam|key)file|capath|ciphers|require_certificate"
              + "|tls_\\w+|psk_hint|listener_\\w+");

  private final String separator;
  private final String keys;
  private final String example;
  private final String defaults;

  OtherBroker(String separator, String keys, String example, String defaults) {
    this.separator = separator;
    this.keys = keys;
    this.example = example;
    this.defaults = defaults;
  }

  public static OtherBroker of(String image) {
    Matcher parts = IMAGE.matcher(image);
    return Stream.of(values())
        .filter(broker -> parts.matches() && parts.group(1).contains(broker.word()))
        .findFirst()
        .orElseThrow(
            () ->
                new InvalidInputException(
                    "'"
                        + image
                        + "' is not an EMQX or Mosquitto image, like emqx/emqx:5.0.9 or"
                        + " eclipse-mosquitto:2. For Relais in a container, use --software docker"));
  }

  /// Returns the package ID for an image. The version part of the ID looks like `emqx-5.0.9`.
  public static String packageId(String image) throws IOException {
    String tag = IMAGE.matcher(image).replaceFirst("$2");
    return "%s-%s-%s"
        .formatted(of(image).word(), tag.isEmpty() ? "latest" : tag, ShortHash.of(image));
  }

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean hasDashboard() {
    return this == EMQX;
  }

  /// Returns the configuration text, which consists of the user's settings and the defaults that
  /// they do not override. Listener options are written below each `listener` line.
  public String configuration(ObjectNode settings) {
    var listenerOptions = new StringBuilder();
    var lines = new StringJoiner("\n", "", "\n");
    settings.forEachEntry(
        (key, value) -> {
          Group.require(
              key.matches(keys) && value.isValueNode() && value.asString("").matches("\\P{Cc}*"),
              "'%s' cannot be set for %s. The manager sets the ports; write other settings on one line each, like %s"
                  .formatted(key, word(), example));
          String line = key + separator + value.asString("");
          if (LISTENER_OPTION.matcher(key).matches()) {
            listenerOptions.append('\n').append(line);
          } else {
            lines.add(line);
          }
        });
    defaults
        .lines()
        .filter(line -> !settings.has(line.substring(0, line.indexOf(separator))))
        .forEach(line -> lines.add(line.startsWith("listener ") ? line + listenerOptions : line));
    return lines.toString();
  }
}
