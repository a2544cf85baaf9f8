package io.relais.systemtests.cluster;

import static io.relais.systemtests.cluster.ProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.testkit.MqttSocket;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests devices that reconnect under new client IDs while the wills of their old connections are
/// still pending.
@Tag("cluster")
class LateWillsTest {
  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void only_devices_that_do_not_reconnect_end_as_offline_after_a_drain_or_a_crash() {
    cluster.create("n1", "n2", "n3");
    MqttSocket drained = connect("n1", "drained-back");
    connect("n1", "drained-gone");
    connect("n2", "killed-back");
    connect("n2", "killed-gone");
    // The controller publishes this retained message before n2 dies, so the device's will must
    // still replace it.
    cluster
        .connect("n3", "controller", options -> options)
        .publishRetained("state/killed-gone", "busy", 1);

    cluster.ctl("n3", "drain", "n1");
    drained.expectClosed();
    connect("n3", "drained-back");
    cluster.kill("n2");
    connect("n3", "killed-back");

    MqttSocket watcher =
        cluster.connect("n3", "watcher", options -> options).subscribe("state/killed-gone", 1);
    await().atMost(TIMEOUT).until(() -> MqttSocket.text(watcher.receive()).equals("offline"));
    assertThat(retained())
        .containsExactly(
            "state/drained-back online",
            "state/drained-gone offline",
            "state/killed-back online",
            "state/killed-gone offline");
  }

  private MqttSocket connect(String node, String device) {
    return cluster
        .connect(
            node,
            device + "-on-" + node,
            options -> options.will("state/" + device, "offline", 1, true))
        .publishRetained("state/" + device, "online", 1);
  }

  private List<String> retained() {
    MqttSocket reader = cluster.connect("n3", "reader", options -> options).subscribe("state/#", 0);
    return Stream.generate(reader::receive)
        .limit(4)
        .map(message -> message.topic() + " " + MqttSocket.text(message))
        .toList();
  }
}
