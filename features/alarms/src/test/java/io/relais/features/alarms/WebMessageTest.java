package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Channel;
import io.relais.api.Json;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebMessageTest {
  private static Channel channel(String url) {
    return Json.MAPPER.convertValue(
        Map.of("type", "ntfy", "url", url, "to", "home", "dashboardUrl", "https://own/"),
        Channel.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"https://discord.com/api/webhooks/1/t/slack", "https://mattermost/hooks/t"})
  void names_stay_text_where_markdown_cannot_be_switched_off(String url) {
    var message =
        new Notification(
            "", Notification.Priority.HIGH, "# ||a_b|| <@1> [x](https://y) & -4", null);

    String text =
        Json.MAPPER
            .valueToTree(WebMessage.forSlack(channel(url), message).body())
            .get("text")
            .asString();

    assertThat(text.replace(Character.toString(0x200B), "°"))
        .isEqualTo("\\# \\|\\|a\\_b\\|\\| <°@°1\\> \\[x] (https:°//y) & -4\nhttps://own/alarms");
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://ntfy.sh", "https://ntfy.sh/home", "https://ntfy.sh/home/"})
  void a_pasted_topic_url_does_not_get_the_topic_twice(String url) {
    var message = new Notification("", Notification.Priority.LOW, "text", null);

    assertThat(WebMessage.forNtfy(channel(url), message).url()).isEqualTo("https://ntfy.sh/home");
  }

  @Test
  void ntfy_gets_title_priority_and_link_in_ascii_headers() {
    WebMessage request =
        WebMessage.forNtfy(
            channel("https://ntfy.sh"),
            new Notification("Küche", Notification.Priority.LOW, "text", null));

    assertThat(request.headers())
        .extracting("prefix")
        .containsExactly("=?UTF-8?B?S8O8Y2hl?=", "low", "https://own/alarms");
  }
}
