package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.rules.rule.JsonPayload;
import io.relais.rules.rule.Texts;
import io.relais.rules.rule.Trees;
import io.relais.rules.rule.Unreadable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A JSON object in a Home Assistant discovery message. Lookups also accept abbreviated keys, such
/// as `stat_t` for `state_topic`.
///
/// @param shared if this object describes one component of a device, the enclosing object, from
///   which the component inherits some keys; otherwise null
record Config(@Nullable Object tree, @Nullable Config shared) {
  private static final Pattern SHARED =
      Pattern.compile("~|device|qos|availability.*|payload_.*available|(state|command)_topic");
  private static final Map<String, String> SHORT =
      Stream.of(
              """
      avty=availability avty_mode=availability_mode avty_t=availability_topic
      avty_tpl=availability_template cmps=components cns=connections
      curr_temp_t=current_temperature_topic curr_temp_tpl=current_temperature_template
      dev=device dev_cla=device_class en=enabled_by_default ent_cat=entity_category
      exp_aft=expire_after ids=identifiers mdl=model mf=manufacturer
      migr_discvry=migrate_discovery mode_stat_t=mode_state_topic
      mode_stat_tpl=mode_state_template p=platform pl_avail=payload_available
      pl_not_avail=payload_not_available pl_off=payload_off pl_on=payload_on
      pos_t=position_topic pos_tpl=position_template stat_off=state_off stat_on=state_on
      stat_t=state_topic stat_tpl=state_template stat_val_tpl=state_value_template t=topic
      stat_cla=state_class
      temp_stat_t=temperature_state_topic temp_stat_tpl=temperature_state_template
      temp_unit=temperature_unit unit_of_meas=unit_of_measurement val_tpl=value_template
      stat_locked=state_locked stat_unlocked=state_unlocked sa=suggested_area
      cmd_t=command_topic cmd_tpl=command_template ret=retain on_cmd_type=on_command_type
      cmd_on_tpl=command_on_template cmd_off_tpl=command_off_template off_dly=off_delay
      bri_cmd_t=brightness_command_topic bri_cmd_tpl=brightness_command_template
      bri_scl=brightness_scale bri_stat_t=brightness_state_topic bri_tpl=brightness_template
      bri_val_tpl=brightness_value_template sup_clrm=supported_color_modes
      pl_prs=payload_press pl_open=payload_open pl_cls=payload_close pl_stop=payload_stop
      pl_home=payload_home pl_not_home=payload_not_home pos=reports_position
      pos_open=position_open pos_clsd=position_closed set_pos_t=set_position_topic
      set_pos_tpl=set_position_template stat_open=state_open stat_opening=state_opening
      stat_clsd=state_closed stat_closing=state_closing stat_stopped=state_stopped
      pct_stat_t=percentage_state_topic pct_val_tpl=percentage_value_template
      spd_rng_min=speed_range_min spd_rng_max=speed_range_max act_t=action_topic
      act_tpl=action_template hum_stat_t=target_humidity_state_topic
      hum_state_tpl=target_humidity_state_template
      """
                  .strip()
                  .split("\\s+"))
          .map(pair -> pair.split("=", 2))
          .collect(Collectors.toUnmodifiableMap(parts -> parts[1], parts -> parts[0]));

  /// @throws IllegalArgumentException if `json` is not a JSON object
  static Config of(String json) {
    try {
      Object tree = JsonPayload.read(json, false);
      require(tree instanceof Map, "The payload is not a JSON object");
      return new Config(tree, null);
    } catch (Unreadable e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  @Nullable Object get(String path) {
    Object byFullKey = Trees.at(tree, path);
    Object found = byFullKey == null ? Trees.at(tree, SHORT.get(path)) : byFullKey;
    return found == null && shared != null && SHARED.matcher(path).matches()
        ? shared.get(path)
        : found;
  }

  String text(String path, String otherwise) {
    return Trees.text(requireNonNullElse(get(path), otherwise));
  }

  String text(String path) {
    return text(path, "");
  }

  /// Returns a payload string. Booleans are capitalized as in Python, because Home Assistant
  /// formats them that way.
  String payload(String path, String otherwise) {
    return get(path) instanceof Boolean flag
        ? Entity.capitalized(flag.toString())
        : text(path, otherwise);
  }

  /// Returns the topic at `path`, with a leading or trailing `~` replaced by the message's base
  /// topic. Returns an empty string if there is no topic.
  String topic(String path) {
    return expanded(text(path));
  }

  String expanded(String topic) {
    String base = Texts.cut(text("~", "~"), LastMessages.TOPIC_CHARS_MAX + 1);
    return topic.startsWith("~")
        ? base + topic.substring(1)
        : topic.endsWith("~") ? topic.substring(0, topic.length() - 1) + base : topic;
  }

  int number(String path, int otherwise) {
    return Texts.isNumber(text(path)) ? (int) Double.parseDouble(text(path)) : otherwise;
  }

  boolean isOn(String path) {
    return text(path).matches("(?i)true|1|yes|on");
  }

  /// Whether the key is explicitly set to JSON `null`. Unlike a missing key, this turns off the
  /// key's default value.
  boolean isNull(String key) {
    return get(key) == null
        && Stream.of(key, SHORT.getOrDefault(key, key)).anyMatch(Trees.members(tree)::containsKey);
  }

  /// Returns the elements of the list at `path`. A single value counts as a list of one.
  List<Config> list(String path) {
    Object value = get(path);
    return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
        .map(element -> new Config(element, null))
        .toList();
  }

  Map<String, Config> members(String path) {
    Map<String, Config> members = new LinkedHashMap<>();
    Trees.members(get(path))
        .forEach((key, value) -> members.put(key.toString(), new Config(value, null)));
    return members;
  }
}
