/* Drives libmosquitto. As in mosquitto_sub, mosquitto_loop_forever does all reconnecting. */
#include "driver.h"

#include <mosquitto.h>
#include <mqtt_protocol.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

#define KEEP_ALIVE_SECONDS 60

static struct mosquitto *client;
static pthread_t network_thread;

static void check(const char *action, int code)
{
    if (code != MOSQ_ERR_SUCCESS) {
        report("error\t%s: %s", action, mosquitto_strerror(code));
    }
}

static void on_connect(struct mosquitto *, void *, int code)
{
    if (code == 0) {
        report("connected");
    } else {
        report("refused\t%d", code);
    }
}

static void on_disconnect(struct mosquitto *, void *, int code)
{
    report("disconnected\treason %d", code);
}

static void on_subscribe(struct mosquitto *, void *, int, int, const int *)
{
    report("subscribed");
}

static void on_publish(struct mosquitto *, void *, int)
{
    report("published");
}

static void on_message(struct mosquitto *, void *, const struct mosquitto_message *message)
{
    report_message(message->topic, message->qos, message->retain, message->payload, message->payloadlen);
}

static void *run_network_loop(void *)
{
    int code = mosquitto_loop_forever(client, -1, 1);
    report("disconnected\tmosquitto_loop_forever returned: %s", mosquitto_strerror(code));
    return NULL;
}

void print_library_version(void)
{
    int major, minor, revision;
    mosquitto_lib_version(&major, &minor, &revision);
    printf("%d.%d.%d\n", major, minor, revision);
}

void client_open(const struct options *options)
{
    mosquitto_lib_init();
    client = mosquitto_new(options->client_id, options->session_expiry == 0, NULL);
    check("threads", mosquitto_threaded_set(client, true));
    check("version", mosquitto_int_option(client, MOSQ_OPT_PROTOCOL_VERSION, options->version));
    if (options->is_secure) {
        check("TLS", mosquitto_tls_set(client, options->ca_file, NULL, NULL, NULL, NULL));
    }
    if (*options->username) {
        check("login", mosquitto_username_pw_set(client, options->username, options->password));
    }
    if (*options->will_topic) {
        int length = (int)strlen(options->will_payload);
        check("will", mosquitto_will_set(client, options->will_topic, length, options->will_payload, 1, false));
    }
    mosquitto_property *properties = NULL;
    if (options->version == MQTT_PROTOCOL_V5 && options->session_expiry > 0) {
        check("session", mosquitto_property_add_int32(&properties, MQTT_PROP_SESSION_EXPIRY_INTERVAL, options->session_expiry));
    }
    mosquitto_connect_callback_set(client, on_connect);
    mosquitto_disconnect_callback_set(client, on_disconnect);
    mosquitto_subscribe_callback_set(client, on_subscribe);
    mosquitto_publish_callback_set(client, on_publish);
    mosquitto_message_callback_set(client, on_message);

    check("connect", mosquitto_connect_bind_v5(client, options->host, options->port, KEEP_ALIVE_SECONDS, NULL, properties));
    pthread_create(&network_thread, NULL, run_network_loop, NULL);
}

void client_subscribe(const char *filter, int qos)
{
    check("subscribe", mosquitto_subscribe(client, NULL, filter, qos));
}

void client_publish(const char *topic, int qos, bool retain, const void *payload, int length)
{
    check("publish", mosquitto_publish(client, NULL, topic, length, payload, qos, retain));
}

void client_close(void)
{
    if (mosquitto_disconnect(client) == MOSQ_ERR_SUCCESS) {
        pthread_join(network_thread, NULL);
    }
}
