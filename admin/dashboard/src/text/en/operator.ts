/** What the operator role can delete or overwrite. OperatorRoleTest compares this list with the API's routes. */
const destroys = {
  sessions: "sessions and their queued messages",
  owners: "the owners of sessions",
  subscriptions: "subscriptions",
  queues: "queues and their messages",
  retained: "retained messages",
  delayed: "delayed messages",
  setAside: "set-aside messages",
  blocking: "messages that block the history or republishing",
  points: "database values (by overwriting them)",
  devices: "discovered and custom devices with their tiles, alarms and unused automatic data rules",
  ignored: "the list of ignored devices",
  activity: "past activity of devices",
  boards: "boards and their links",
  bans: "bans",
  traces: "traces",
  topicMetrics: "topic metrics",
  slow: "the list of slow subscribers",
};

export type Destroys = typeof destroys;

export const operatorDestroys = `Can delete or overwrite: ${Object.values(destroys).join("; ")}`;
