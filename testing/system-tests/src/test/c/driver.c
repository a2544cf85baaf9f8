/* The line protocol of the C drivers: reads commands, and writes events. */
#include "driver.h"

#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *handle;

void report(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    flockfile(stdout);
    printf("%s\t", handle);
    vprintf(format, arguments);
    putchar('\n');
    fflush(stdout);
    funlockfile(stdout);
    va_end(arguments);
}

void report_message(const char *topic, int qos, bool retain, const void *payload, int length)
{
    flockfile(stdout);
    printf("%s\tmessage\t%s\t%d\t%d\t", handle, topic, qos, retain);
    for (int i = 0; i < length; i++) {
        printf("%02x", ((const unsigned char *)payload)[i]);
    }
    putchar('\n');
    fflush(stdout);
    funlockfile(stdout);
}

static char *next_field(char **fields)
{
    char *field = strsep(fields, "\t");
    if (field == NULL) {
        fputs("a command has too few fields\n", stderr);
        exit(EXIT_FAILURE);
    }
    return field;
}

/* Replaces hexadecimal digits with their bytes, and returns the number of bytes. */
static int decode_hex(char *text)
{
    int length = (int)strlen(text) / 2;
    for (int i = 0; i < length; i++) {
        char digits[] = {text[2 * i], text[2 * i + 1], '\0'};
        text[i] = (char)strtol(digits, NULL, 16);
    }
    return length;
}

static void execute_open(char *fields)
{
    static struct options options;
    options.host = next_field(&fields);
    options.port = atoi(next_field(&fields));
    const char *transport = next_field(&fields);
    options.is_secure = strcmp(transport, "tls") == 0 || strcmp(transport, "secure-websocket") == 0;
    options.is_websocket = strstr(transport, "websocket") != NULL;
    options.version = atoi(next_field(&fields));
    options.client_id = next_field(&fields);
    options.session_expiry = atoi(next_field(&fields));
    options.ca_file = next_field(&fields);
    options.username = next_field(&fields);
    options.password = next_field(&fields);
    options.will_topic = next_field(&fields);
    options.will_payload = next_field(&fields);
    client_open(&options);
}

static void execute_publish(char *fields)
{
    const char *topic = next_field(&fields);
    int qos = atoi(next_field(&fields));
    bool retain = atoi(next_field(&fields));
    while (fields != NULL) {
        char *payload = next_field(&fields);
        client_publish(topic, qos, retain, payload, decode_hex(payload));
    }
}

int main(int count, char **arguments)
{
    if (count == 2 && strcmp(arguments[1], "--version") == 0) {
        print_library_version();
        return EXIT_SUCCESS;
    }
    signal(SIGPIPE, SIG_IGN);

    char *line = NULL;
    size_t capacity = 0;
    while (getline(&line, &capacity, stdin) > 0) {
        line[strcspn(line, "\n")] = '\0';
        char *fields = line;
        const char *addressee = next_field(&fields);
        const char *command = next_field(&fields);
        if (strcmp(command, "open") == 0) {
            handle = strdup(addressee);
            execute_open(strdup(fields));
        } else if (strcmp(command, "subscribe") == 0) {
            const char *filter = next_field(&fields);
            client_subscribe(filter, atoi(next_field(&fields)));
        } else if (strcmp(command, "publish") == 0) {
            execute_publish(fields);
        } else if (strcmp(command, "close") == 0) {
            client_close();
            report("closed");
            break;
        } else {
            fprintf(stderr, "unknown command: %s\n", command);
            return EXIT_FAILURE;
        }
    }
    /* The threads of the library may still run, so its exit handlers must not. */
    _Exit(EXIT_SUCCESS);
}
