package io.relais.features.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.broker.tenant.Tenancy;
import io.relais.protocol.FuzzTarget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Fuzzes the discovery parsers. Each input is used as the payload of every kind of discovery
/// message.
class DiscoveryFuzzTest implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        "{\"~\":\"a\",\"stat_t\":\"~/b\",\"val_tpl\":\"{{value_json<<150*.a>>|int/2}}\",\"avty\":[{\"t\":\"~\"},null],\"dev\":{\"cns\":[[1,2]]},\"cmps\":{\"a\":{\"p\":\"light\",\"name\":null}}}",
        "{\"t\":\"a\",\"ft\":\"%prefix%/%topic%\",\"rl\":[1,2],\"sn\":{\"A\":{\"Power\":[<<5000*1,>>null]}}}",
        "{\"nodes\":{\"a\":{\"properties\":{\"b\":{\"unit\":[]}}}}}",
        "<<5000*a,>>");
  }

  @Override
  public void parse(byte[] input) {
    var payloads = new TreeMap<String, String>();
    Stream.of(
            "h/sensor/a/config",
            "h/device/a/config",
            "h/light/a/config",
            "h/cover/a/config",
            "tasmota/discovery/a/config",
            "tasmota/discovery/a/sensors",
            "homie/5/a/$description",
            "homie/a/$homie",
            "homie/a/$nodes",
            "homie/a/a/$properties")
        .forEach(topic -> payloads.put(topic, new String(input, UTF_8)));
    Inventory.of(new DiscoveryTopics("h", Tenancy.NONE), payloads)
        .devices()
        .values()
        .forEach(
            device ->
                new RulePlan(
                        new DeviceRules(List.of(), Map.of(), _ -> Map.of()),
                        device,
                        _ -> true,
                        true)
                    .missing("a"));
  }
}
