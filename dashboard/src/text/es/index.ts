import type { Text } from "..";
import { access } from "./access";
import { clients } from "./clients";
import { common } from "./common";
import { devices } from "./devices";
import { diagnostics } from "./diagnostics";
import { frame } from "./frame";
import { messages } from "./messages";
import { nodes } from "./nodes";
import { overview } from "./overview";
import { system } from "./system";
import { telemetry } from "./telemetry";
import { topics } from "./topics";
import { websocket } from "./websocket";

export const es: Text = { access, clients, common, devices, diagnostics, frame, messages, nodes, overview, system, telemetry, topics, websocket };
