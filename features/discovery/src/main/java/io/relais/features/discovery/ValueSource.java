package io.relais.features.discovery;

import io.relais.protocol.Topics;
import io.relais.telemetry.jinja.Template;
import io.relais.telemetry.rule.Texts;
import java.util.regex.Pattern;

/// Where a value is in the messages of a topic. All that a convention does with a payload is in the
/// template, so that a data rule can do the same.
///
/// @param topic as the broker knows it
/// @param template empty: the whole payload
/// @param announcedTopic as the device knows it, which in a tenant is without the mount point
record ValueSource(String topic, String template, String announcedTopic) {
  private static final Pattern FIRST_LEVEL = Pattern.compile("^([+/]*[^/]+).*");

  /// @throws IllegalArgumentException if the topic is no topic filter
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

  /// A config must not make Relais listen to everything, or to the broker's own topics.
  boolean isFollowed() {
    return !topic.startsWith("$")
        && !topic.contains("#")
        && announcedTopic.chars().anyMatch(character -> character != '+' && character != '/');
  }

  /// Whether it is the discovery message of a Tasmota, which has the values from its start.
  boolean isDiscoveryMessage() {
    return announcedTopic.startsWith(Tasmota.PREFIX);
  }

  /// The filter for everything below the first level of the announced topic that is no wildcard.
  String coveringFilter() {
    String mountPoint = topic.substring(0, topic.length() - announcedTopic.length());
    return mountPoint + FIRST_LEVEL.matcher(announcedTopic).replaceFirst("$1/#");
  }

  /// @param expression gets the result so far as `v`, unless that is empty or `None`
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
