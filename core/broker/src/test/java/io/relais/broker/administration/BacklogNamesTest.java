package io.relais.broker.administration;

import static io.relais.broker.administration.BacklogNames.choose;
import static io.relais.broker.administration.BacklogNames.configuredName;
import static io.relais.broker.administration.BacklogNames.fingerprint;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.administration.BacklogNames.Stored;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogNamesTest {
  private static final String ACME = fingerprint("https://acme", List.of("a", "b"));
  private static final String GLOBEX = fingerprint("https://globex", List.of("g"));

  private static Stored paused(String name, String fingerprint) {
    return new Stored(name, fingerprint, false, true);
  }

  @Test
  void a_paused_backlog_resumes_for_the_same_address_or_the_same_topics() {
    List<Stored> stored = List.of(paused("h", ACME));

    assertThat(choose("h", fingerprint("https://acme", List.of("g")), stored)).isEqualTo("h");
    assertThat(choose("h", fingerprint("https://new", List.of("b", "a")), stored)).isEqualTo("h");
    assertThat(choose("h", GLOBEX, stored)).isEqualTo("h~2");
  }

  @Test
  void an_entry_that_stays_configured_keeps_its_backlog_unless_it_becomes_a_removed_one() {
    List<Stored> stored = List.of(paused("h", ACME), new Stored("h~2", GLOBEX, true, true));

    assertThat(choose("h", fingerprint("https://new", List.of("n")), stored)).isEqualTo("h~2");
    assertThat(choose("h", fingerprint("https://acme", List.of("g")), stored)).isEqualTo("h~2");
    assertThat(choose("h", fingerprint("https://acme", List.of("n")), stored)).isEqualTo("h");
    assertThat(choose("h", ACME, stored)).isEqualTo("h");
  }

  @Test
  void each_of_several_removed_entries_finds_its_own_backlog() {
    String similar = fingerprint("https://acme", List.of("g"));
    List<Stored> stored = List.of(paused("h", ACME), paused("h~2", GLOBEX), paused("h~3", similar));

    assertThat(choose("h", GLOBEX, stored)).isEqualTo("h~2");
    assertThat(choose("h", similar, stored)).isEqualTo("h~3");
    assertThat(choose("h", fingerprint("other", List.of()), stored)).isEqualTo("h~4");
  }

  @Test
  void a_name_without_messages_or_without_a_fingerprint_is_reused() {
    assertThat(choose("h", GLOBEX, List.of(new Stored("h", ACME, false, false)))).isEqualTo("h");
    assertThat(choose("h", GLOBEX, List.of(new Stored("h", null, false, true)))).isEqualTo("h");
  }

  @Test
  void the_number_precedes_the_scope() {
    String name = "$webhook/h@t:site~1/";

    String chosen = choose(name, GLOBEX, List.of(paused(name, ACME)));

    assertThat(chosen).isEqualTo("$webhook/h~2@t:site~1/");
    assertThat(List.of(configuredName(chosen), configuredName(name))).containsOnly(name);
  }
}
