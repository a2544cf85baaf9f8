/**
 * What people type when they look for a section of the manual, in addition to the words of that section: error messages
 * of clients and other brokers, and the terms of other products. Keywords are separated by ", ".
 */
export const MANUAL_KEYWORDS: Record<string, string> = {
  "api#health": "health check, liveness, readiness",
  authentication: "allow_anonymous, anonymous access",
  "authentication#users": "mosquitto_passwd, password_file, password file, create a user",
  clustering: "high availability, failover, redundancy",
  "commands#relais-ctl-clients-disconnect": "kick a client, disconnect a client",
  "concepts#retained-messages": "clear retained messages, delete all retained messages",
  "concepts#topics-and-wildcards": "subscribe to all topics",
  "dashboard#topics": "list all topics, browse topics, MQTT Explorer",
  "data-rules": "rule engine",
  "discovery#device-status": "entity unavailable, device offline",
  "failures#any-node": "out of memory, OutOfMemoryError, too many open files, does not start",
  "home#serve-your-home-network": "connect from another computer, remote access, local only mode, LAN",
  "install#supported-systems": "Windows, WSL, macOS, system requirements",
  "learn#your-own-devices": "Node-RED, ESP32, Arduino, Python, example code",
  "operations#ports": "default port, address already in use",
  "protocol#websocket": "ws, wss, browser, JavaScript",
  sinks: "save messages to a database",
  "tls#create-a-certificate-authority": "self-signed certificate",
  "troubleshooting#a-client-cannot-connect":
    "connection refused, not authorized, not authorised, rc=4, rc=5, rc=-2, error 134, error 135",
  "troubleshooting#a-client-keeps-disconnecting":
    "already connected closing old connection, socket error on client, exceeded timeout",
};
