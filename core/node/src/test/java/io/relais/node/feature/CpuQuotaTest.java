package io.relais.node.feature;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CpuQuotaTest {
  @TempDir Path root;

  @Test
  void a_container_can_have_a_fraction_of_a_processor() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/cpu.max", "50000 100000");

    assertThat(CpuQuota.processors(root)).isEqualTo(0.5);
  }

  @Test
  void a_service_has_the_limit_of_its_slice() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/relais.service");
    write("sys/fs/cgroup/system.slice/relais.service/cpu.max", "max 100000");
    write("sys/fs/cgroup/system.slice/cpu.max", "150000 100000");

    assertThat(CpuQuota.processors(root)).isEqualTo(1.5);
  }

  @Test
  void a_container_with_cgroup_version_1_sees_its_group_at_the_mount() throws IOException {
    write("proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/docker/abc");
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "25000");
    assertThat(CpuQuota.processors(root)).isEqualTo(0.25);

    write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
    assertThat(CpuQuota.processors(root)).isInfinite();
  }

  @Test
  void a_system_without_control_groups_has_no_limit() {
    assertThat(CpuQuota.processors(root)).isInfinite();
  }

  private void write(String name, String line) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, line + "\n");
  }
}
