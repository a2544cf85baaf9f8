"""Drives Paho Python in an asyncio loop, through asyncio-mqtt."""

import asyncio
import logging
import sys

import asyncio_mqtt
import paho.mqtt
from asyncio_mqtt.error import MqttConnectError

from driver_protocol import (
    Options, code_of, read_commands, report, report_message)

RECONNECT_SECONDS = 1

# The library fails a publish after ten seconds, including its time in the
# queue, so an application cannot start thousands at once.
CONCURRENT_PUBLISHES = 100


class Driver:
    def __init__(self, handle, options):
        self.handle = handle
        self.options = options
        self.client = None
        self.connection = asyncio.create_task(self.stay_connected())

    def new_client(self):
        options = self.options
        arguments = options.constructor_arguments | options.connect_arguments
        if options.is_secure:
            arguments["tls_params"] = asyncio_mqtt.TLSParameters(
                ca_certs=options.ca_file)
        if options.username:
            arguments["username"] = options.username
            arguments["password"] = options.password
        if options.will_topic:
            arguments["will"] = asyncio_mqtt.Will(
                options.will_topic, options.will_payload, qos=1)
        return asyncio_mqtt.Client(
            options.host, options.port, client_id=options.client_id,
            protocol=asyncio_mqtt.ProtocolVersion(options.version),
            transport=options.transport, **arguments)

    async def stay_connected(self):
        """The library does not reconnect. Its README recommends this loop."""
        while True:
            try:
                await self.receive_until_disconnected()
            except MqttConnectError as error:
                report(self.handle, "refused", code_of(error.rc))
            except asyncio_mqtt.MqttError as error:
                report(self.handle, "disconnected", error)
            if asyncio.current_task().cancelling():
                return
            await asyncio.sleep(RECONNECT_SECONDS)

    async def receive_until_disconnected(self):
        self.client = self.new_client()
        # The library discards messages that arrive before messages() is
        # entered, and a session's backlog directly follows the CONNACK.
        async with self.client.messages() as messages, self.client:
            report(self.handle, "connected")
            async for message in messages:
                report_message(self.handle, message)

    async def subscribe(self, topic_filter, qos):
        await self.client.subscribe(topic_filter, int(qos))
        report(self.handle, "subscribed")

    async def publish(self, topic, qos, retain, *payloads):
        async def publish_one(payload):
            await self.client.publish(
                topic, bytes.fromhex(payload), int(qos), retain == "1")
            report(self.handle, "published")

        for start in range(0, len(payloads), CONCURRENT_PUBLISHES):
            batch = payloads[start:start + CONCURRENT_PUBLISHES]
            await asyncio.gather(*map(publish_one, batch))

    async def close(self):
        self.connection.cancel()
        await asyncio.wait([self.connection])
        report(self.handle, "closed")


async def execute(drivers, handle, command, fields):
    try:
        if command == "open":
            drivers[handle] = Driver(handle, Options(fields))
        elif command == "subscribe":
            await drivers[handle].subscribe(*fields)
        elif command == "publish":
            await drivers[handle].publish(*fields)
        elif command == "close":
            await drivers.pop(handle).close()
        else:
            raise ValueError(f"unknown command: {command}")
    except asyncio_mqtt.MqttError as error:
        report(handle, "error", f"{command}: {error}")


async def main():
    # The library warns about each publish while more than ten are pending.
    logging.getLogger("mqtt").setLevel(logging.ERROR)
    drivers = {}
    running = set()  # The event loop keeps only weak references to tasks.
    commands = read_commands()
    while command := await asyncio.to_thread(next, commands, None):
        task = asyncio.create_task(execute(drivers, *command))
        running.add(task)
        task.add_done_callback(running.discard)


if sys.argv[1:] == ["--version"]:
    print(paho.mqtt.__version__)
else:
    asyncio.run(main())
