package io.relais.broker.control;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class RewriteRulesTest {
  @Test
  void an_invalid_stored_rule_is_reported_with_its_location_and_a_fix() {
    String stored =
        """
        [{"sourceTopic": "#", "regex": "(?i)([a-zÀ-ỹ]+)", "destination": "$1"}]
        """;

    assertThatThrownBy(() -> RewriteRules.parseStored(stored))
        .hasMessageContainingAll("stored rewrite rules", "[0].regex", "U+1C80", "Set rewrite");
  }
}
