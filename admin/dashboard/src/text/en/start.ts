export const start = {
  title: "First steps",
  dismissFirstSteps: "Dismiss first steps",
  showFirstSteps: "Show first steps",
  noDevice: "No device yet?",
  learnText: "New to MQTT? Try it here in six short lessons. There is nothing to install.",
  connectText: "Get the broker’s address and ready-to-use examples for your device or program.",
  tryText: "Publish and subscribe to any topic with a client in your browser.",
  tryHere: "Try it here",
  sampleText:
    "Fill the dashboard with eight simulated devices. They run until you remove them, or close or reload this tab.",
  sampleStart: "Start the sample home",
  sampleRuns: "The sample home is running in this tab. Its devices are simulated.",
  sampleClients: "Clients",
  sampleTopics: "Topics",
  sampleRemove: "Remove sample home",
  sampleStopped: "The sample home has stopped. The “Connect a device” page shows the reason.",
  obstacles: {
    noListener:
      "A browser needs a WebSocket listener to use MQTT, and this node has none. An administrator can add this entry to “listeners” in the configuration. Then reload this page.",
    needsTls:
      "This page uses HTTPS, so the browser needs a listener with the secure-websocket transport. Ask an administrator to add one.",
    loopback:
      "The WebSocket listener accepts only local connections. Open the dashboard on the broker’s machine at 127.0.0.1, or restart the broker with “relais start --lan”.",
    unreachable:
      "The browser cannot reach the address below. Check that your firewall, container or tunnel allows this port. For wss, the browser must also trust the certificate.",
    login:
      "The broker refused the login. Enter an MQTT user that may connect with any client ID. MQTT users are separate from dashboard accounts. If you have no MQTT user, ask the broker’s administrator.",
    rule: "The access rules do not allow this. They apply to this page just as they do to any device.",
    refused:
      "The broker refused this page’s MQTT client. If this happens again, send the reason below to the broker’s administrator.",
    closed: "The connection to the broker ended unexpectedly.",
    silent:
      "An expected packet did not arrive. The message may have expired during a long pause, or a rule may block or rewrite its topic.",
  },
  relayFailed:
    "The connection through the dashboard’s own port has failed too. A reverse proxy must forward the Upgrade, Connection and Host headers.",
  relayNeedsOperator: "With the operator role, this page can connect through the dashboard’s own port instead.",
  ruleNeeded: (filter: string) =>
    `Enter a user that may publish and subscribe to ${filter}, or ask for a rule that allows it.`,
  url: "WebSocket address",
  urlHint: "Behind a proxy, change the port or path. The host must be the same as the dashboard’s host.",
  username: "MQTT user",
  password: "MQTT password",
  noTcp: "Most devices need a TCP or TLS listener, and this broker has none. Add one on the Listeners page.",
  loopback:
    "Only programs on the broker’s own machine can connect here. For other devices, restart the broker with “relais start --lan”. If your configuration sets the listeners, bind one to 0.0.0.0 instead.",
  notForBoards:
    "This device cannot reach a loopback address. The example appears here once the broker listens on your network.",
  listener: "Listener",
  host: "Broker host",
  hostHint: "If the broker runs in a container, enter the address of the host machine.",
  otherHosts: (hosts: string) => `Other addresses: ${hosts}`,
  needsUser:
    "The device needs an MQTT user, which is separate from your dashboard account. Replace USER and PASSWORD with the MQTT user’s name and password.",
  needsCertificate:
    "Enable TLS on the device. The device must trust the certificate authority (CA) that signed the broker’s certificate (ca.crt), and the certificate must contain the host name. For Let’s Encrypt, use your system’s CA bundle as ca.crt, such as /etc/ssl/certs/ca-certificates.crt.",
  kinds: "Devices and programs",
  recipes: {
    mosquitto:
      "Install the mosquitto-clients package. Run the first command in one terminal and the second in another.",
    python:
      "Run “pip install paho-mqtt” first. This program publishes one value, then prints the messages that others publish.",
    esp32:
      "In the Arduino IDE, install the PubSubClient library. Fill in your Wi-Fi name and password, and upload the sketch.",
    tasmota:
      "Paste the command into the console on the device’s web page. The device restarts and publishes under tele/.",
    homeAssistant:
      "Open Settings → Devices & services → Add integration → MQTT, and choose manual entry if asked. Enter these values for Broker and Port, and your MQTT user if you need one.",
    nodeRed:
      "Choose Import in the menu, paste this flow, and click Deploy. If you need an MQTT user, enter it on the Security tab of the “Relais” server.",
  },
  addUser: "Add a user",
  seeClients: "See who is connected",
  seeTopics: "Watch the messages",
  reach: "Reachable",
  reachLocal: "only from the broker’s machine",
  reachAll: "on all network interfaces",
  reachOne: "at this address",
  certificateFor: "Certificate for",
  certificateIssuer: "Issued by",
  certificateEnd: "Valid until",
};
