/// Tells people about alarms: by ntfy, Telegram, e-mail, a Slack-style webhook or MQTT.
@NullMarked
package io.relais.admin.notification;

import org.jspecify.annotations.NullMarked;
