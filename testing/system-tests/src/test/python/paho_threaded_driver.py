"""Drives Paho Python with its own network thread (loop_start)."""

import sys
import threading

import paho.mqtt
import paho.mqtt.client as mqtt

from driver_protocol import (
    Options, code_of, read_commands, report, report_message)


class Driver:
    def __init__(self, handle, options):
        self.handle = handle
        client = self.client = mqtt.Client(
            options.client_id, protocol=options.version,
            transport=options.transport, **options.constructor_arguments)
        if options.is_secure:
            client.tls_set(ca_certs=options.ca_file)
        if options.username:
            client.username_pw_set(options.username, options.password)
        if options.will_topic:
            client.will_set(options.will_topic, options.will_payload, qos=1)
        client.on_connect = self.on_connect
        client.on_disconnect = self.on_disconnect
        client.on_subscribe = lambda *_: report(handle, "subscribed")
        client.on_publish = lambda *_: report(handle, "published")
        client.on_message = self.on_message
        client.connect_async(
            options.host, options.port, **options.connect_arguments)
        client.loop_start()

    def on_connect(self, client, userdata, flags, reason, properties=None):
        if code_of(reason) == 0:
            report(self.handle, "connected")
        else:
            report(self.handle, "refused", code_of(reason))

    def on_disconnect(self, client, userdata, reason, properties=None):
        report(self.handle, "disconnected", f"reason {reason}")

    def on_message(self, client, userdata, message):
        report_message(self.handle, message)

    def subscribe(self, topic_filter, qos):
        code, _ = self.client.subscribe(topic_filter, int(qos))
        self.check(code)

    def publish(self, topic, qos, retain, *payloads):
        for payload in payloads:
            self.check(self.client.publish(
                topic, bytes.fromhex(payload), int(qos), retain == "1").rc)

    def check(self, code):
        if code != mqtt.MQTT_ERR_SUCCESS:
            report(self.handle, "error", mqtt.error_string(code))

    def close(self):
        # Stopping can take a second, which must not delay the other clients.
        threading.Thread(target=self.stop, daemon=True).start()

    def stop(self):
        self.client.disconnect()
        self.client.loop_stop()
        report(self.handle, "closed")


def main():
    drivers = {}
    for handle, command, fields in read_commands():
        if command == "open":
            drivers[handle] = Driver(handle, Options(fields))
        elif command == "subscribe":
            drivers[handle].subscribe(*fields)
        elif command == "publish":
            drivers[handle].publish(*fields)
        elif command == "close":
            drivers.pop(handle).close()
        else:
            raise ValueError(f"unknown command: {command}")


if sys.argv[1:] == ["--version"]:
    print(paho.mqtt.__version__)
else:
    main()
