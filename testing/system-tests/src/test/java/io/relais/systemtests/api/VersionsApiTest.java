package io.relais.systemtests.api;

import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.EmbeddedRelais;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks that no change overwrites what its caller has not seen, if the caller sends `If-Match`.
class VersionsApiTest {
  private static final String API = "/api/v1/";
  private static final String DEVICE =
      "{'name': 'D?', 'entities': [{'id': 'n', 'kind': 'number', 'name': 'N', 'commandTopic': 'n'}]}";

  /// @param body has a `?` where the edits differ
  private record Resource(String read, String method, String path, String body) {
    static Resource put(String path, String body) {
      return new Resource(path, "PUT", path, body);
    }
  }

  private static final List<Resource> RESOURCES =
      List.of(
          Resource.put("users/ann", "{'groups': ['g?']}"),
          Resource.put("accounts/bob", "{'password': 'a long password ?'}"),
          Resource.put("authorization/rules", "[{'effect': 'allow', 'filter': 'a/?'}]"),
          Resource.put(
              "rewrite",
              "[{'action': 'all', 'sourceTopic': 'a/#', 'regex': '^a$', 'destination': 'b?'}]"),
          Resource.put("channels/c", "{'type': 'mqtt', 'to': 'alarms/?'}"),
          Resource.put(
              "boards/b",
              "{'tiles': [{'kind': 'value', 'title': 't?', 'measurement': 'm', 'field': 'f'}]}"),
          Resource.put("rules/r", "{'filter': 'r/?'}"),
          Resource.put("discovery/custom/d", DEVICE),
          new Resource(
              "discovery/devices/custom:d", "PATCH", "discovery/devices/custom:d", "{'room': '?'}"),
          new Resource("discovery/settings", "PUT", "discovery/ignored", "{'patterns': ['p?']}"),
          new Resource("discovery/settings", "PUT", "discovery/history", "{'filters': ['f?/#']}"),
          new Resource(
              "configuration/sections/queues",
              "PATCH",
              "configuration",
              "{'changes': {'limits.queue-messages': 10?}}"));

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);

  private static String version(Api.Answer response) {
    assertThat(response.status()).as(response.body()).isIn(200, 204);
    return response.headers().firstValue("ETag").orElseThrow();
  }

  private Api.Answer save(Resource resource, int edit, String... headers) {
    String body = json(resource.body.replace("?", Integer.toString(edit)));
    return api.send(resource.method, API + resource.path, body, headers);
  }

  @Test
  void of_two_saves_that_began_with_one_version_the_second_is_refused() {
    api.post(API + "users", json("{'username': 'ann', 'password': 'a long password'}")).is(201);
    api.post(
            API + "accounts",
            json("{'username': 'bob', 'password': 'a long password', 'role': 'viewer'}"))
        .is(201);
    for (Resource resource : RESOURCES) {
      String first = version(save(resource, 1));
      assertThat(version(api.get(API + resource.read))).as(resource.path).isEqualTo(first);

      String second = version(save(resource, 2, "If-Match", first));
      save(resource, 3, "If-Match", first).is(412);

      assertThat(version(api.get(API + resource.read))).as(resource.path).isEqualTo(second);
    }
  }

  @Test
  void a_save_can_require_that_the_resource_is_new_or_still_exists() {
    Resource rule = Resource.put("rules/r", "{'filter': 'r/?'}");
    String created = version(save(rule, 1, "If-None-Match", "*"));

    save(rule, 2, "If-None-Match", "*").is(412);
    api.send("DELETE", API + "rules/r", null, "If-Match", "\"other\"").is(412);
    api.send("DELETE", API + "rules/r", null, "If-Match", created).is(204);
    save(rule, 2, "If-Match", created).is(412);

    api.get(API + "rules/r").is(404);
  }

  @Test
  void every_endpoint_that_replaces_something_editable_has_a_version() {
    Set<String> without = new TreeSet<>();
    api.get(API + "openapi.json")
        .get("paths")
        .forEachEntry(
            (path, methods) -> {
              for (String method : List.of("put", "patch")) {
                if (methods.has(method) && !methods.get(method).toString().contains("If-Match")) {
                  without.add(path.substring(API.length()));
                }
              }
            });

    // These are actions, except for the declaration, which has its fingerprint.
    assertThat(without)
        .containsExactly(
            "alarms/{id}/acknowledge",
            "alarms/{id}/mute",
            "cluster/finalize",
            "declaration",
            "nodes/{id}/drain",
            "session/password",
            "store/secrets/key-copy");
  }

  @Test
  void one_revision_is_undone_without_the_later_ones() {
    for (String change :
        List.of(
            "'limits.queue-messages': 7",
            "'limits.payload-bytes': 700",
            "'limits.payload-bytes': 800")) {
      api.send("PATCH", API + "configuration", json("{'changes': {" + change + "}}")).is(200);
    }

    assertThat(api.post(API + "configuration/revisions/2/undo", "").is(409).body())
        .contains("limits.payload-bytes");
    api.post(API + "configuration/revisions/1/undo", "").is(200);

    assertThat(api.get(API + "configuration/revisions/4").get("values").propertyNames())
        .containsExactly("limits.payload-bytes");
  }
}
