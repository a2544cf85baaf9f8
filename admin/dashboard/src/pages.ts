import type { IconNode } from "lucide";
import type { FunctionComponent } from "preact";
import {
  Activity,
  ArrowLeftRight,
  Bell,
  Book,
  Cable,
  ChartLine,
  CircleGauge,
  ClockFading,
  Cpu,
  Database,
  FileClock,
  Filter,
  Globe,
  GraduationCap,
  Import,
  KeyRound,
  Layers,
  LayoutDashboard,
  LayoutGrid,
  ListTree,
  Pin,
  Plug,
  Puzzle,
  Replace,
  ScrollText,
  Server,
  Settings,
  ShieldBan,
  ShieldCheck,
  SlidersHorizontal,
  Snail,
  TableProperties,
  Trash2,
  UserRound,
  UsersRound,
  Waypoints,
  Webhook,
  Workflow,
} from "lucide";
import type { Text } from "./text";

type Names = Record<string, string>;

/** A page: where it is, what it is called, who may see it, and its code, which is not in the first load. */
export type PageOf = {
  path: string;
  /** Its name in the navigation; a page without one is reached from another. */
  name?: keyof Text["frame"]["pages"];
  /** It shares the entry of this page in the navigation, and is a tab beside it. */
  beside?: string;
  /** The name of that entry, if it is another than that of its first page. */
  entry?: keyof Text["home"]["entries"];
  icon?: IconNode;
  role?: "operator" | "administrator";
  /** The page or section of the manual that explains this page; see `manualUrl`. */
  manual: string;
  load(): Promise<{ default: FunctionComponent<Names> }>;
};

/** The navigation, from top to bottom. */
export const GROUPS: readonly { name: keyof Text["frame"]["groups"]; pages: readonly PageOf[] }[] = [
  {
    name: "start",
    pages: [
      { path: "/", name: "overview", icon: LayoutDashboard, manual: "dashboard#overview", load: () => import("./pages/overview") },
      { path: "/boards", name: "boards", icon: LayoutGrid, manual: "dashboard#boards", load: () => import("./pages/home/boards") },
      { path: "/boards/:name", manual: "dashboard#boards", load: () => import("./pages/home/board") },
      { path: "/devices", name: "devices", icon: Cpu, manual: "discovery", load: () => import("./pages/devices") },
      { path: "/devices/named/:id", manual: "discovery", load: () => import("./pages/home/device") },
      { path: "/history", name: "history", icon: ChartLine, manual: "telemetry", load: () => import("./pages/telemetry/history") },
      { path: "/alarms", name: "alarms", icon: Bell, manual: "notifications", load: () => import("./pages/alarms") },
      { path: "/learn", name: "learn", icon: GraduationCap, manual: "learn", load: () => import("./pages/start/learn") },
      { path: "/connect", name: "connect", icon: Plug, manual: "learn#your-own-devices", load: () => import("./pages/start/connect") },
    ],
  },
  {
    name: "monitoring",
    pages: [
      { path: "/nodes", name: "nodes", icon: Server, manual: "clustering", load: () => import("./pages/nodes") },
      { path: "/clients", name: "clients", icon: Cable, manual: "troubleshooting#the-list-of-clients", load: () => import("./pages/clients") },
      { path: "/clients/:clientId", manual: "troubleshooting#the-timeline-of-a-client", load: () => import("./pages/client") },
      { path: "/topics", name: "topics", icon: ListTree, role: "operator", manual: "dashboard#topics", load: () => import("./pages/topics") },
      { path: "/subscriptions", name: "subscriptions", beside: "/topics", icon: Filter, manual: "protocol#subscribing", load: () => import("./pages/subscriptions") },
      { path: "/topic-metrics", name: "topicMetrics", beside: "/topics", icon: CircleGauge, manual: "monitoring#counts-by-topic", load: () => import("./pages/topic-metrics") },
      { path: "/websocket", name: "websocket", beside: "/topics", icon: Globe, manual: "protocol#websocket", load: () => import("./pages/websocket") },
      { path: "/retained", name: "retained", entry: "stored", icon: Pin, manual: "protocol#subscribing", load: () => import("./pages/retained") },
      { path: "/delayed", name: "delayed", beside: "/retained", icon: ClockFading, role: "operator", manual: "protocol#special-topics", load: () => import("./pages/delayed") },
      { path: "/queues", name: "queues", beside: "/retained", icon: Layers, manual: "queues", load: () => import("./pages/queues") },
    ],
  },
  {
    name: "telemetry",
    pages: [
      { path: "/rules", name: "rules", icon: TableProperties, manual: "data-rules", load: () => import("./pages/telemetry/rules") },
      { path: "/rules/:name", manual: "data-rules", load: () => import("./pages/telemetry/rule") },
      { path: "/sinks", name: "sinks", entry: "connectors", icon: Database, manual: "sinks", load: () => import("./pages/telemetry/sinks") },
      { path: "/sources", name: "sources", beside: "/sinks", icon: Import, manual: "kafka-rabbitmq-redis#sources", load: () => import("./pages/telemetry/sources") },
      { path: "/bridges", name: "bridges", beside: "/sinks", icon: ArrowLeftRight, manual: "bridges", load: () => import("./pages/bridges") },
      { path: "/webhooks", name: "webhooks", beside: "/sinks", icon: Webhook, manual: "webhooks", load: () => import("./pages/webhooks") },
    ],
  },
  {
    name: "access",
    pages: [
      { path: "/users", name: "users", icon: UsersRound, role: "operator", manual: "authentication#users", load: () => import("./pages/users") },
      {
        path: "/authentication",
        name: "authentication",
        beside: "/users",
        icon: ShieldCheck,
        role: "operator",
        manual: "authentication",
        load: () => import("./pages/authentication"),
      },
      {
        path: "/authorization",
        name: "authorization",
        icon: SlidersHorizontal,
        role: "operator",
        manual: "access-rules",
        load: () => import("./pages/authorization"),
      },
      { path: "/bans", name: "bans", icon: ShieldBan, role: "operator", manual: "bans-and-rates#bans", load: () => import("./pages/bans") },
    ],
  },
  {
    name: "diagnostics",
    pages: [
      { path: "/explain", name: "explain", icon: Waypoints, role: "operator", manual: "troubleshooting#a-message-does-not-arrive", load: () => import("./pages/explain") },
      { path: "/traces", name: "traces", icon: Activity, role: "operator", manual: "troubleshooting#traces", load: () => import("./pages/traces") },
      { path: "/slow-subscribers", name: "slow", entry: "delivery", icon: Snail, manual: "monitoring#slow-subscribers", load: () => import("./pages/slow-subscribers") },
      { path: "/drops", name: "drops", beside: "/slow-subscribers", icon: Trash2, manual: "dropped-messages", load: () => import("./pages/drops") },
    ],
  },
  {
    name: "management",
    pages: [
      { path: "/listeners", name: "listeners", icon: Workflow, manual: "operations#ports", load: () => import("./pages/listeners") },
      {
        path: "/configuration",
        name: "configuration",
        icon: ScrollText,
        role: "operator",
        manual: "configuration",
        load: () => import("./pages/configuration"),
      },
      { path: "/rewrite", name: "rewrite", beside: "/configuration", icon: Replace, role: "operator", manual: "rewriting", load: () => import("./pages/rewrite") },
      { path: "/plugins", name: "plugins", beside: "/configuration", icon: Puzzle, manual: "plugins", load: () => import("./pages/plugins") },
    ],
  },
  {
    name: "system",
    pages: [
      {
        path: "/accounts",
        name: "accounts",
        icon: UserRound,
        role: "administrator",
        manual: "api#signing-in",
        load: () => import("./pages/accounts"),
      },
      { path: "/keys", name: "keys", beside: "/accounts", icon: KeyRound, role: "administrator", manual: "api#api-keys", load: () => import("./pages/keys") },
      { path: "/audit", name: "audit", icon: FileClock, role: "administrator", manual: "api#conventions", load: () => import("./pages/audit") },
      { path: "/reference", name: "reference", icon: Book, manual: "api", load: () => import("./pages/reference") },
      { path: "/settings", name: "settings", icon: Settings, manual: "dashboard", load: () => import("./pages/settings") },
    ],
  },
];

export const PAGES: readonly PageOf[] = GROUPS.flatMap((group) => group.pages);

/** Needs no account, and has no frame. */
export const WALL: PageOf = { path: "/wall", manual: "dashboard#boards", load: () => import("./pages/home/wall") };
