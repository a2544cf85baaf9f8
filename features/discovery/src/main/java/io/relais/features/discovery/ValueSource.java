package io.relais.features.discovery;

import io.relais.protocol.Topics;
import io.relais.rules.jinja.Template;
import io.relais.rules.rule.Texts;
import java.util.regex.Pattern;

/// Describes where to find a value in the messages of a topic. The template includes all payload
/// processing that Home Assistant, Tasmota or Homie requires, so a data rule with this template
/// gets the same value.
///
/// @param topic the topic as the broker sees it
/// @param template the template that extracts the value, or empty for the whole payload
/// @param announcedTopic the topic as the device sees it. For a tenant's device, it lacks the
///   tenant's topic prefix
record ValueSource(String topic, String template, String announcedTopic) {
  private static final Pattern FIRST_LEVEL = Pattern.compile("^([+/]*[^/]+).*");

  /// @throws IllegalArgumentException if the topic is not a valid topic filter
  ValueSource {
    if (topic.length() > LastMessages.TOPIC_CHARS_MAX || Topics.problemWithFilter(topic) != null) {
      throw new IllegalArgumentException(
          "'"
              + Texts.cut(topic, 80)
              + "' is not a valid topic: it can have up to 512 characters, + and # must fill a whole"
              + " level, and # must come last");
    }
    template =
        template.isBlank() ? "{{ value }}" : Texts.cut(template.strip(), Template.CHARS_MAX + 1);
  }

  ValueSource(String topic, String template) {
    this(topic, template, topic);
  }

  /// Whether Relais listens to this topic. A discovery message must not make Relais listen to all
  /// topics, or to the broker's own topics.
  boolean isFollowed() {
    return !topic.startsWith("$")
        && !topic.contains("#")
        && announcedTopic.chars().anyMatch(character -> character != '+' && character != '/');
  }

  /// Whether the source is a Tasmota discovery message, which contains the values from when the
  /// device started.
  boolean isDiscoveryMessage() {
    return announcedTopic.startsWith(Tasmota.PREFIX);
  }

  /// Returns a filter for everything below the announced topic's first non-wildcard level, such as
  /// `zigbee2mqtt/#` for `zigbee2mqtt/lamp`. For a tenant's device, the filter starts with the
  /// tenant's topic prefix.
  String coveringFilter() {
    String mountPoint = topic.substring(0, topic.length() - announcedTopic.length());
    return mountPoint + FIRST_LEVEL.matcher(announcedTopic).replaceFirst("$1/#");
  }

  /// Returns a source that applies a further Jinja expression to this source's value.
  ///
  /// @param expression receives the current template's result as `v`. The expression is skipped if
  ///   that result is empty or `None`
  ValueSource then(String expression) {
    return new ValueSource(
        topic,
        "{% set v %}"
            + template
            + "{% endset %}{% set v = v | trim %}{{ v if v in ['', 'None'] else ("
            + expression
            + ") }}",
        announcedTopic);
  }
}
