package io.relais.node.declared;

import tools.jackson.databind.JsonNode;

/// The names under which `relais ctl apply` tracks single webhooks, like `webhooks[office]`.
public final class WebhookEntries {
  /// The setting that stores all webhooks as one list.
  public static final String WEBHOOKS = "webhooks";

  private WebhookEntries() {}

  public static String of(JsonNode webhook) {
    return named(webhook.path("name").asString(""));
  }

  public static String named(String name) {
    return WEBHOOKS + "[" + name + "]";
  }

  public static boolean isEntry(String key) {
    return key.startsWith(WEBHOOKS + "[");
  }
}
