package io.relais.features.discovery;

import static java.util.Objects.requireNonNullElse;

import io.relais.telemetry.rule.JsonPayload;
import io.relais.telemetry.rule.Trees;
import io.relais.telemetry.rule.Unreadable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An object in a discovery message. It knows the abbreviations of Home Assistant.
///
/// @param shared has what it does not say itself
record Config(@Nullable Object tree, @Nullable Config shared) {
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
      temp_stat_t=temperature_state_topic temp_stat_tpl=temperature_state_template
      temp_unit=temperature_unit unit_of_meas=unit_of_measurement val_tpl=value_template
      stat_locked=state_locked stat_unlocked=state_unlocked
      """
                  .strip()
                  .split("\\s+"))
          .map(one -> one.split("=", 2))
          .collect(Collectors.toUnmodifiableMap(one -> one[1], one -> one[0]));

  /// @throws IllegalArgumentException if it is no JSON object
  static Config of(String json) {
    try {
      Object tree = JsonPayload.read(json, false);
      require(tree instanceof Map, "The payload is not a JSON object");
      return new Config(tree, null);
    } catch (Unreadable e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  @Nullable Object get(String path) {
    Object own = Trees.at(tree, path);
    Object found = own == null ? Trees.at(tree, SHORT.get(path)) : own;
    return found == null && shared != null ? shared.get(path) : found;
  }

  String text(String path, String otherwise) {
    return Trees.text(requireNonNullElse(get(path), otherwise));
  }

  String text(String path) {
    return text(path, "");
  }

  /// A single value counts as a list of one.
  List<Config> list(String path) {
    Object value = get(path);
    return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
        .map(one -> new Config(one, null))
        .toList();
  }

  Map<String, Config> members(String path) {
    Map<String, Config> members = new LinkedHashMap<>();
    Trees.members(get(path))
        .forEach((key, value) -> members.put(key.toString(), new Config(value, null)));
    return members;
  }
}
