import type { Text } from "..";
import { access } from "./access";
import { clients } from "./clients";
import { common } from "./common";
import { devices } from "./devices";
import { diagnostics } from "./diagnostics";
import { frame } from "./frame";
import { learn } from "./learn";
import { messages } from "./messages";
import { nodes } from "./nodes";
import { overview } from "./overview";
import { start } from "./start";
import { system } from "./system";
import { telemetry } from "./telemetry";
import { topics } from "./topics";
import { websocket } from "./websocket";

export const fr: Text = { access, clients, common, devices, diagnostics, frame, learn, messages, nodes, overview, start, system, telemetry, topics, websocket };
