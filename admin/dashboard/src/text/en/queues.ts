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
