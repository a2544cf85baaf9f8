import { access } from "./access";
import { clients } from "./clients";
import { common } from "./common";
import { connectors } from "./connectors";
import { devices } from "./devices";
import { diagnostics } from "./diagnostics";
import { frame } from "./frame";
import { learn } from "./learn";
import { messages } from "./messages";
import { nodes } from "./nodes";
import { overview } from "./overview";
import { queues } from "./queues";
import { start } from "./start";
import { system } from "./system";
import { telemetry } from "./telemetry";
import { topics } from "./topics";
import { websocket } from "./websocket";

export const en = { access, clients, common, connectors, devices, diagnostics, frame, learn, messages, nodes, overview, queues, start, system, telemetry, topics, websocket };
