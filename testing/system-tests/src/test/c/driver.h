/*
 * What a C driver implements, and what driver.c offers to it. A process drives one client.
 * DriverProcess.java describes the protocol.
 */
#ifndef DRIVER_H
#define DRIVER_H

#include <stdbool.h>

/* The fields of an open command. Absent values are empty strings. All strings stay valid. */
struct options {
    const char *host;
    int port;
    bool is_secure;
    bool is_websocket;
    int version;
    const char *client_id;
    int session_expiry;
    const char *ca_file;
    const char *username;
    const char *password;
    const char *will_topic;
    const char *will_payload;
};

void print_library_version(void);
void client_open(const struct options *options);
void client_subscribe(const char *filter, int qos);
void client_publish(const char *topic, int qos, bool retain, const void *payload, int length);

/* Returns when the client has disconnected. */
void client_close(void);

/* Any thread may report events. */
void report(const char *format, ...) __attribute__((format(printf, 1, 2)));
void report_message(const char *topic, int qos, bool retain, const void *payload, int length);

#endif
