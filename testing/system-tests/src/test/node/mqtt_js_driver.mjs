// Drives MQTT.js for the clients suite. DriverProcess.java describes the protocol.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import mqtt from 'mqtt';

const SCHEMES = { tcp: 'mqtt', tls: 'mqtts', websocket: 'ws', 'secure-websocket': 'wss' };
const clients = new Map();

function report(handle, ...fields) {
  process.stdout.write([handle, ...fields].join('\t').replaceAll('\n', ' ') + '\n');
}

function open(handle, fields) {
  const [host, ports, transport, version, clientId, sessionExpiry, caFile, username, password, willTopic, willPayload] = fields;
  const servers = ports.split(',').map((port) => ({ host, port: Number(port) }));
  const isPersistent = sessionExpiry !== '0';
  const ca = readFileSync(caFile);
  const options = {
    ...servers[0],
    protocol: SCHEMES[transport],
    path: '/mqtt',
    clientId,
    protocolVersion: Number(version),
    protocolId: version === '3' ? 'MQIsdp' : 'MQTT',
    clean: !isPersistent,
    ca,
    wsOptions: { ca },
  };
  if (servers.length > 1) {
    options.servers = servers;
  }
  if (version === '5' && isPersistent) {
    options.properties = { sessionExpiryInterval: Number(sessionExpiry) };
  }
  if (username) {
    Object.assign(options, { username, password });
  }
  if (willTopic) {
    options.will = { topic: willTopic, payload: willPayload, qos: 1 };
  }

  const client = mqtt.connect(options);
  clients.set(handle, client);
  client.on('connect', () => report(handle, 'connected'));
  client.on('close', () => report(handle, 'disconnected', 'closed'));
  client.on('disconnect', (packet) => report(handle, 'disconnected', `DISCONNECT 0x${packet.reasonCode.toString(16)}`));
  client.on('error', (error) => {
    if (typeof error.code === 'number') {
      report(handle, 'refused', error.code);
    } else {
      report(handle, 'error', error.message);
    }
  });
  client.on('message', (topic, payload, packet) => {
    report(handle, 'message', topic, packet.qos, Number(packet.retain), payload.toString('hex'));
  });
}

function execute(handle, command, fields) {
  const client = clients.get(handle);
  const reportResult = (event) => (error) => (error ? report(handle, 'error', error.message) : report(handle, event));
  switch (command) {
    case 'open':
      open(handle, fields);
      break;
    case 'subscribe':
      client.subscribe(fields[0], { qos: Number(fields[1]) }, reportResult('subscribed'));
      break;
    case 'publish': {
      const [topic, qos, retain, ...payloads] = fields;
      for (const payload of payloads) {
        client.publish(topic, Buffer.from(payload, 'hex'), { qos: Number(qos), retain: retain === '1' }, reportResult('published'));
      }
      break;
    }
    case 'close':
      clients.delete(handle);
      client.end(!client.connected, {}, () => report(handle, 'closed'));
      break;
    default:
      throw new Error(`unknown command: ${command}`);
  }
}

if (process.argv[2] === '--version') {
  console.log(createRequire(import.meta.url)('mqtt/package.json').version);
} else {
  createInterface({ input: process.stdin })
    .on('line', (line) => {
      const [handle, command, ...fields] = line.split('\t');
      execute(handle, command, fields);
    })
    .on('close', () => process.exit(0));
}
