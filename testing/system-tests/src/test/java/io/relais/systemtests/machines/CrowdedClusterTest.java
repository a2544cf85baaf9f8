package io.relais.systemtests.machines;

import static io.relais.protocol.ProtocolVersion.MQTT_5;

import io.relais.systemtests.machines.Workload.Kind;
import io.relais.systemtests.machines.Workload.Messages;
import io.relais.systemtests.machines.Workload.Subscribers;
import io.relais.systemtests.machines.Workload.Transport;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs one scenario of [MachinesTest] separately, because it is slow: 16 MiB payloads in a cluster
/// in which background clients ([Crowd]) have filled one node's memory. [LargeMessagesTest] covers
/// the resulting message refusals on a single node.
@Tag("release")
class CrowdedClusterTest {
  @Test
  void a_crowded_cluster_with_512_mib_survives_the_largest_payloads() throws IOException {
    var workload =
        new Workload(
            Kind.LIVE,
            new Messages(9, 16 << 20, 1, 3, false),
            new Subscribers(3, 0, 0, Transport.TCP, MQTT_5, true, true));
    MachinesTest.check(new Scenario(new Machine(4, 512, false, 3), workload, true));
  }
}
