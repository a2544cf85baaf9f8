/** Where a device connects, and whether it needs a user. */
export type Target = { host: string; port: string; tls: boolean; login: boolean };

const TOPIC = "home/kitchen/temperature";
const lines = (...all: (string | false)[]) => all.filter((line) => line !== false).join("\n");

/** What to copy for each kind of device. */
export const RECIPES = {
  mosquitto: {
    title: "mosquitto",
    texts({ host, port, tls, login }: Target) {
      const at = `-h ${host} -p ${port}${tls ? " --cafile ca.crt" : ""}${login ? " -u USER -P PASSWORD" : ""}`;
      return [`mosquitto_sub ${at} -v -t "home/#"`, `mosquitto_pub ${at} -t ${TOPIC} -m 21.5`];
    },
  },
  python: {
    title: "Python",
    // These functions are the same in versions 1 and 2 of paho-mqtt. Its class Client is not.
    texts: ({ host, port, tls, login }: Target) => [
      lines(
        "from paho.mqtt import publish, subscribe\n",
        `broker = {"hostname": "${host}", "port": ${port}}`,
        login && `broker["auth"] = {"username": "USER", "password": "PASSWORD"}`,
        tls && `broker["tls"] = {"ca_certs": "ca.crt"}`,
        "\ndef show(client, userdata, message):",
        "    print(message.topic, message.payload.decode(), flush=True)\n",
        `publish.single("${TOPIC}", "21.5", qos=1, **broker)`,
        `subscribe.callback(show, "home/#", **broker)`,
      ),
    ],
  },
  esp32: {
    title: "ESP32",
    texts: ({ host, port, tls, login }: Target) => [
      lines(
        "#include <WiFi.h>",
        tls && "#include <WiFiClientSecure.h>",
        "#include <PubSubClient.h>\n",
        tls ? "WiFiClientSecure network;" : "WiFiClient network;",
        "PubSubClient mqtt(network);\n",
        "void setup() {",
        `  WiFi.begin("WIFI_NAME", "WIFI_KEY");`,
        "  while (WiFi.status() != WL_CONNECTED) delay(500);",
        tls && `  network.setCACert(R"(CONTENTS_OF_CA_CRT)");`,
        `  mqtt.setServer("${host}", ${port});`,
        "}\n",
        "void loop() {",
        `  String id = "esp32-" + WiFi.macAddress();`,
        `  if (mqtt.connected() || mqtt.connect(id.c_str()${login ? `, "USER", "PASSWORD"` : ""})) {`,
        `    mqtt.publish("${TOPIC}", "21.5");`,
        "    mqtt.loop();",
        "  }",
        "  delay(5000);",
        "}",
      ),
    ],
  },
  tasmota: {
    title: "Tasmota",
    // The value 0 clears the user and password that Tasmota comes with.
    texts: ({ host, port, tls, login }: Target) => [
      `Backlog MqttHost ${host}; MqttPort ${port}; MqttUser ${login ? "USER" : 0}; MqttPassword ${login ? "PASSWORD" : 0}${tls ? "; SetOption103 1" : ""}`,
    ],
  },
  homeAssistant: {
    title: "Home Assistant",
    texts: ({ host, port }: Target) => [host, port],
  },
  nodeRed: {
    title: "Node-RED",
    texts({ host, port, tls }: Target) {
      const nodes = [
        {
          id: "relais",
          type: "mqtt-broker",
          name: "Relais",
          broker: host,
          port,
          usetls: tls,
          protocolVersion: "4",
          keepalive: "60",
          cleansession: true,
          autoConnect: true,
        },
        {
          id: "relais-in",
          type: "mqtt in",
          broker: "relais",
          topic: "home/#",
          qos: "1",
          datatype: "auto-detect",
          x: 140,
          y: 80,
          wires: [["relais-debug"]],
        },
        { id: "relais-debug", type: "debug", active: true, tosidebar: true, x: 360, y: 80, wires: [] },
      ];
      return [`[${nodes.map((node) => JSON.stringify(node)).join(",\n ")}]`];
    },
  },
};
