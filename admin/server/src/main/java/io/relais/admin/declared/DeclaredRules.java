package io.relais.admin.declared;

import io.relais.api.Rule;
import io.relais.broker.control.AccessRules;
import io.relais.node.declared.ChangeSet;
import io.relais.node.declared.Declarable;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// The `access-rules` section of a declaration (the files that `relais ctl apply` reads). The order
/// of the rules matters, so the whole list is compared and replaced as one entry.
record DeclaredRules(AccessRules rules) implements Declarable {
  @Override
  public String section() {
    return "access-rules";
  }

  @Override
  public Object export() {
    return rules.areConfigured() ? List.of() : rules.inStore();
  }

  @Override
  public Map<String, JsonNode> entries(JsonNode section) {
    return Map.of("", section);
  }

  @Override
  public void plan(Map<String, JsonNode> desired, Set<String> removed, ChangeSet changes) {
    List<Rule> before = rules.inStore();
    if (!removed.isEmpty() && !before.isEmpty() && !rules.areConfigured()) {
      throw ApiException.invalid(
          "",
          "were declared, and are missing now. Without rules, everything is allowed; if you want that,"
              + " write access-rules: []");
    }
    changes.each(
        desired,
        Rule[].class,
        (name, given) -> {
          List<Rule> after =
              AccessRules.parse(Arrays.asList(given)).stream().map(AccessRules::toApi).toList();
          Command command = rules.setting(after);
          if (!after.equals(before)
              && changes.differs(name, before.isEmpty() ? null : before, after)) {
            changes.changeRules(AccessRules.parse(after));
            changes.add(() -> command);
            changes.around(
                commit -> {
                  commit.run();
                  rules.refresh();
                });
          }
        });
  }
}
