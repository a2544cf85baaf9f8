package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests API keys that were created by another key or by an account.
class KeyCreatorsTest {
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);
  private final Api.Answer first = create(api, "first");
  private final Api.Answer second = create(as(first), "second");
  private final Api.Answer third = create(as(second), "third");

  private static Api.Answer create(Api by, String name) {
    return by.post("/api/v1/keys", Api.json("{'name': '" + name + "', 'role': 'administrator'}"))
        .is(201);
  }

  private Api as(Api.Answer key) {
    return relais.closing(api.as(key.text("key")));
  }

  private List<String> names(String query) {
    return api.get("/api/v1/keys" + query).is(200).get("items").findValuesAsString("name");
  }

  @Test
  void a_rotated_key_keeps_working_and_still_names_its_creator() {
    as(second).delete("/api/v1/keys/" + first.text("id")).is(204);

    as(second).get("/api/v1/session").is(200);
    assertThat(names("?createdBy=key:" + first.text("id")))
        .containsExactlyInAnyOrder("second", "third");
    assertThat(first.text("createdBy")).isEqualTo("account:admin");
    assertThat(second.text("createdBy")).isEqualTo("key:" + first.text("id"));
  }

  @Test
  void revoking_reaches_keys_whose_own_creator_is_gone() {
    create(api, "unrelated");
    api.delete("/api/v1/keys/" + second.text("id")).is(204);
    create(as(third), "fourth");

    api.delete("/api/v1/keys/" + first.text("id") + "?revokeKeys=true").is(204);

    as(third).get("/api/v1/session").is(401);
    assertThat(names("")).containsExactly("unrelated");
  }

  @Test
  void demoting_an_account_names_its_keys_and_can_revoke_them() {
    String ann = "{'username': 'ann', 'role': 'administrator', 'password': 'long enough for ann'}";
    api.post("/api/v1/accounts", Api.json(ann)).is(201);
    String admin = "/api/v1/accounts/admin";

    Api.Answer demoted = api.put(admin, Api.json("{'role': 'operator'}")).is(204);

    assertThat(demoted.headers().firstValue("Relais-Remaining-Keys").orElseThrow())
        .contains(first.text("id"), third.text("id"));
    as(first).put(admin + "?revokeKeys=true", Api.json("{'role': 'viewer'}")).is(204);
    as(first).get("/api/v1/session").is(401);
    as(third).get("/api/v1/session").is(401);
  }

  @Test
  void deleting_an_account_can_revoke_its_keys() {
    api.post(
            "/api/v1/accounts",
            Api.json(
                "{'username': 'ann', 'role': 'administrator', 'password': 'long enough for ann'}"))
        .is(201);

    api.delete("/api/v1/accounts/admin?revokeKeys=true").is(204);

    as(third).get("/api/v1/session").is(401);
  }
}
