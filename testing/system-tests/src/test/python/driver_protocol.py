"""The line protocol of the Python drivers, see DriverProcess.java."""

import sys
import threading

from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

_output_lock = threading.Lock()


class Options:
    """The fields of an `open` command."""

    def __init__(self, fields):
        (self.host, port, transport, version, self.client_id, expiry,
         self.ca_file, self.username, self.password,
         self.will_topic, self.will_payload) = fields
        self.port = int(port)
        self.version = int(version)
        self.is_secure = transport in ("tls", "secure-websocket")
        self.transport = "websockets" if "websocket" in transport else "tcp"

        # Paho takes the kind of session in its constructor for MQTT 3, and
        # in connect() for MQTT 5.
        self.constructor_arguments = {}
        self.connect_arguments = {}
        if self.version < 5:
            self.constructor_arguments = {"clean_session": expiry == "0"}
        elif expiry != "0":
            properties = Properties(PacketTypes.CONNECT)
            properties.SessionExpiryInterval = int(expiry)
            self.connect_arguments = {
                "clean_start": False, "properties": properties}


def read_commands():
    """Yields the handle, name and fields of each command."""
    for line in sys.stdin.buffer:
        handle, command, *fields = line.decode().rstrip("\n").split("\t")
        yield handle, command, fields


def report(handle, *fields):
    line = "\t".join(map(str, (handle, *fields))).replace("\n", " ") + "\n"
    with _output_lock:
        sys.stdout.buffer.write(line.encode())
        sys.stdout.buffer.flush()


def report_message(handle, message):
    report(handle, "message", message.topic, message.qos,
           int(message.retain), message.payload.hex())


def code_of(reason):
    """Paho gives a number for MQTT 3, and an object for MQTT 5."""
    return reason if isinstance(reason, int) else reason.value
