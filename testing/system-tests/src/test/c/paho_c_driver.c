/* Drives the asynchronous client of Paho C, which is the one that can reconnect by itself. */
#include "driver.h"

#include <MQTTAsync.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

static MQTTAsync client;
static bool is_mqtt_5;

/* The library refuses a publish while its buffer is full, so an application has to wait. */
static sem_t free_buffer_slots;
static sem_t disconnect_finished;
static atomic_bool is_closing;

/* The library has separate callbacks for MQTT 3 and MQTT 5, and refuses the wrong kind. */
#define SET_CALLBACKS(target, success, failure) \
    do { \
        if (is_mqtt_5) { \
            (target).onSuccess5 = success##_5; \
            (target).onFailure5 = failure##_5; \
        } else { \
            (target).onSuccess = success##_3; \
            (target).onFailure = failure##_3; \
        } \
    } while (0)

static void check(const char *action, int code)
{
    if (code != MQTTASYNC_SUCCESS) {
        report("error\t%s: code %d", action, code);
    }
}

/* The context of a request is the name of the event that reports its success. */
static void finish_request(const char *event, int code)
{
    if (strcmp(event, "closed") == 0) {
        sem_post(&disconnect_finished);
        return;
    }
    if (strcmp(event, "published") == 0) {
        sem_post(&free_buffer_slots);
    }
    if (code == MQTTASYNC_SUCCESS) {
        report("%s", event);
    } else {
        report("error\tnot %s: code %d", event, code);
    }
}

static void on_success_3(void *event, MQTTAsync_successData *)
{
    finish_request(event, MQTTASYNC_SUCCESS);
}

static void on_success_5(void *event, MQTTAsync_successData5 *)
{
    finish_request(event, MQTTASYNC_SUCCESS);
}

static void on_failure_3(void *event, MQTTAsync_failureData *failure)
{
    finish_request(event, failure != NULL && failure->code != 0 ? failure->code : MQTTASYNC_FAILURE);
}

static void on_failure_5(void *event, MQTTAsync_failureData5 *failure)
{
    finish_request(event, failure != NULL && failure->code != 0 ? failure->code : MQTTASYNC_FAILURE);
}

/* Positive codes are those of the CONNACK. */
static void report_connect_failure(int code)
{
    report(code > 0 ? "refused\t%d" : "error\tconnect: code %d", code);
}

static void on_connect_failure_3(void *, MQTTAsync_failureData *failure)
{
    report_connect_failure(failure->code);
}

static void on_connect_failure_5(void *, MQTTAsync_failureData5 *failure)
{
    report_connect_failure(failure->code);
}

static void on_connected(void *, char *)
{
    report("connected");
}

static void on_connection_lost(void *, char *)
{
    report("disconnected\tconnection lost");
    /* The library drops a queued disconnect with the connection, and calls none of its callbacks. */
    if (is_closing) {
        sem_post(&disconnect_finished);
    }
}

static void on_disconnect_packet(void *, MQTTProperties *, enum MQTTReasonCodes reason)
{
    report("disconnected\tDISCONNECT 0x%02X", reason);
}

static int on_message(void *, char *topic, int, MQTTAsync_message *message)
{
    report_message(topic, message->qos, message->retained, message->payload, message->payloadlen);
    MQTTAsync_freeMessage(&message);
    MQTTAsync_free(topic);
    return true;
}

void print_library_version(void)
{
    for (MQTTAsync_nameValue *entry = MQTTAsync_getVersionInfo(); entry->name != NULL; entry++) {
        if (strcmp(entry->name, "Version") == 0) {
            puts(entry->value);
        }
    }
}

static void create_client(const struct options *options)
{
    const char *scheme = options->is_websocket ? (options->is_secure ? "wss" : "ws") : (options->is_secure ? "ssl" : "tcp");
    char uri[256];
    snprintf(uri, sizeof uri, "%s://%s:%d%s", scheme, options->host, options->port, options->is_websocket ? "/mqtt" : "");
    MQTTAsync_createOptions create = MQTTAsync_createOptions_initializer;
    create.MQTTVersion = options->version;
    sem_init(&free_buffer_slots, 0, create.maxBufferedMessages);
    sem_init(&disconnect_finished, 0, 0);
    check("create", MQTTAsync_createWithOptions(&client, uri, options->client_id, MQTTCLIENT_PERSISTENCE_NONE, NULL, &create));
    check("callbacks", MQTTAsync_setCallbacks(client, NULL, on_connection_lost, on_message, NULL));
    check("callbacks", MQTTAsync_setConnected(client, NULL, on_connected));
    check("callbacks", MQTTAsync_setDisconnected(client, NULL, on_disconnect_packet));
}

void client_open(const struct options *options)
{
    is_mqtt_5 = options->version == MQTTVERSION_5;
    create_client(options);

    MQTTAsync_connectOptions connect = MQTTAsync_connectOptions_initializer;
    MQTTProperties properties = MQTTProperties_initializer;
    if (is_mqtt_5) {
        connect = (MQTTAsync_connectOptions)MQTTAsync_connectOptions_initializer5;
        connect.cleanstart = options->session_expiry == 0;
        connect.onFailure5 = on_connect_failure_5;
        if (options->session_expiry > 0) {
            MQTTProperty expiry = {.identifier = MQTTPROPERTY_CODE_SESSION_EXPIRY_INTERVAL};
            expiry.value.integer4 = options->session_expiry;
            check("session", MQTTProperties_add(&properties, &expiry));
            connect.connectProperties = &properties;
        }
    } else {
        connect.MQTTVersion = options->version;
        connect.cleansession = options->session_expiry == 0;
        connect.onFailure = on_connect_failure_3;
    }
    connect.automaticReconnect = true;

    MQTTAsync_SSLOptions tls = MQTTAsync_SSLOptions_initializer;
    if (options->is_secure) {
        tls.trustStore = options->ca_file;
        connect.ssl = &tls;
    }
    if (*options->username) {
        connect.username = options->username;
        connect.password = options->password;
    }
    MQTTAsync_willOptions will = MQTTAsync_willOptions_initializer;
    if (*options->will_topic) {
        will.topicName = options->will_topic;
        will.message = options->will_payload;
        will.qos = 1;
        connect.will = &will;
    }
    check("connect", MQTTAsync_connect(client, &connect));
}

void client_subscribe(const char *filter, int qos)
{
    MQTTAsync_responseOptions response = MQTTAsync_responseOptions_initializer;
    response.context = "subscribed";
    SET_CALLBACKS(response, on_success, on_failure);
    check("subscribe", MQTTAsync_subscribe(client, filter, qos, &response));
}

void client_publish(const char *topic, int qos, bool retain, const void *payload, int length)
{
    MQTTAsync_responseOptions response = MQTTAsync_responseOptions_initializer;
    response.context = "published";
    SET_CALLBACKS(response, on_success, on_failure);
    sem_wait(&free_buffer_slots);
    int code = MQTTAsync_send(client, topic, length, payload, qos, retain, &response);
    if (code != MQTTASYNC_SUCCESS) {
        finish_request(response.context, code);
    }
}

void client_close(void)
{
    MQTTAsync_disconnectOptions disconnect = MQTTAsync_disconnectOptions_initializer;
    disconnect.context = "closed";
    SET_CALLBACKS(disconnect, on_success, on_failure);
    is_closing = true;
    if (MQTTAsync_disconnect(client, &disconnect) == MQTTASYNC_SUCCESS) {
        sem_wait(&disconnect_finished);
    }
}
