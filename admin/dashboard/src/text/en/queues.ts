/** Queues, and streams for replay. */
export const queues = {
  about: "Queues distribute messages among consumers. Streams store messages for replay.",
  queues: "Queues",
  queue: "Queue",
  waiting: "Waiting",
  consumers: "Consumers",
  noQueues: "No queues yet",
  noQueuesText:
    "A queue delivers each message to one consumer, and stores messages while no consumer is connected. The first subscription creates the queue:",
  consume: "This command consumes messages from the queue:",
  deleteQueue: "Delete queue",
  deleteText: (queue: string, count: string) =>
    `This deletes ${queue} and its queued messages (${count}), and disconnects its consumers. This cannot be undone.`,
  deleted: "The queue has been deleted.",
  configured: (name: string) => `To delete this queue, first remove queues.${name} from the configuration.`,
  paused: "Paused backlogs",
  pausedKinds: { rule: "Data rule", bridge: "Bridge", queue: "Queue", stream: "Stream", webhook: "Webhook" },
  discard: "Delete paused backlog",
  discardText: (backlog: string, count: string) =>
    `${backlog} is no longer configured. This deletes the messages that are kept for it (${count}), and cannot be undone. To keep them, configure it again.`,
  discarded: (count: string) => `Messages deleted: ${count}`,
  longest: "Longest queues",
  noneWaiting: "No stored message is waiting for a client, a bridge or a consumer.",
  kind: "Type",
  kinds: { session: "Session", bridge: "Bridge", queue: "Named queue", share: "Shared group" },
  tenant: "Tenant",
  oldest: "Age of the oldest message",
  atLeast: (time: string) => `at least ${time}`,
  fullBytes: "Size when full",
  fullAt: "Expected to be full",
  isFull: "full",
  fullInTenYears: "in more than ten years",
  notGrowing: "not growing",
  showClient: "Show client",
  hasMembers: "To delete this queue, first disconnect the members of the group, or remove their subscriptions.",
  deleteSessionText: (client: string, count: string) =>
    `This removes the session of ${client} with its subscriptions and its queued messages (${count}), and disconnects the client. This cannot be undone.`,
  deleteBridgeText: (bridge: string, count: string) =>
    `This discards the messages that wait for ${bridge} (${count}). If the bridge is still configured, it starts again with an empty queue. This cannot be undone.`,
  deleteGroupText: (group: string, count: string) =>
    `This deletes the queued messages (${count}) of ${group}, and its members’ subscriptions to the group. This cannot be undone.`,
  streams: "Streams",
  stream: "Stream",
  stored: "Stored",
  firstOffset: "First offset",
  nextOffset: "Next offset",
  noStreams: "No streams yet",
  noStreamsText:
    "A stream records messages, so that clients can replay them. Add lines like these to the configuration file, and reload it:",
  replay: "This command replays the last ten minutes, then receives new messages:",
};
