package io.relais.plugins.ldap;

import static io.relais.node.loader.Configured.load;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.node.extension.Plugins;
import io.relais.node.loader.ConfigurationSchema;
import io.relais.node.loader.KnownKey;
import io.relais.spi.SetBy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LdapSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "url=ldap://db user-dn=uid=${username},dc=a | without TLS",
        "url=ldaps://db start-tls=true user-dn=uid=${username},dc=a | already uses TLS",
        "url=ldaps://db user-dn=uid=ann,dc=a | must look like uid=",
        "url=ldaps://db user-dn=uid=${username},dc=a filter=(ou=mqtt) | search settings",
        "url=ldaps://db | is missing",
        "url=ldaps://db base-dn=dc=a | needs a service account",
        "url=ldaps://db base-dn=dc=a filter=(uid=${username}*) | the whole user name",
        "url=ldaps://db base-dn=dc=a filter=(&(uid=${username}) | is not an LDAP filter"
      })
  void a_mistake_in_the_directory_is_explained(String keys, String message) {
    assertThatThrownBy(() -> load("authentication.ldap", keys))
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ldap.url", "ldap.insecure"})
  void the_api_cannot_change_how_a_secret_of_the_file_is_used(String key) {
    var schema = new ConfigurationSchema(Plugins.onClassPath());

    assertThat(schema.key("authentication." + key)).map(KnownKey::setBy).hasValue(SetBy.FILE);
  }
}
