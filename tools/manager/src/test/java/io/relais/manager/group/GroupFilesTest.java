package io.relais.manager.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupFilesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
     ""                                                            | does not describe a group
     provider: [                                                   | line 1
     provider: cloud                                               | provider must be one of [local, ssh, scaleway, terraform]
     {settings: {a: &x b, c: *x}}                                  | in quotes
          {settings: {a: 1.10}}                                         | in quotes
          {provider: ssh}                                               | has no instances
     {provider: ssh, instance: []}                                 | instance is not a known setting
     {provider: ssh, package: ../../etc}                           | package must be
     {provider: ssh, settings: {data: /}}                          | the manager sets 'data'
     {provider: ssh, instances: [{name: a, address: b}]}           | a needs a host
     {provider: ssh, instances: [{name: ../a}]}                    | needs a name
     {provider: ssh, instances: [{name: a, host: -oProxyCommand}]} | is not a host
     {provider: ssh, instances: [{name: a, ports: {mqtt: x}}]}     | instances.0.ports.mqtt has the wrong kind
     {provider: local, instances: [{name: a, address: b}, {name: c, address: b}]} | two instances have the port 1883
     """)
  void a_mistake_is_reported_with_its_file(String text, String message) throws IOException {
    Path file = Files.writeString(folder.resolve("lyon.yaml"), text);

    assertThatThrownBy(() -> GroupFiles.read(file))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(file.toString(), message);
  }

  @Test
  void settings_survive_when_the_manager_writes_the_file() throws IOException {
    var files = new GroupFiles(new Home(folder, folder), "lyon");
    Files.writeString(
        files.file(),
        "{provider: ssh, settings: {a: '007', b: [], c: {d: '#'}}, instances: [{name: a, host: b, address: '::1'}]}");
    Group before = files.read();

    files.write(before);

    assertThat(files.read()).isEqualTo(before);
    assertThat(before.instances().getFirst().mqtt()).isEqualTo("[::1]:1883");
  }
}
