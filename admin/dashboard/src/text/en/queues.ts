/** Queues, and streams for replay. */
export const queues = {
  about: "Work that consumers share, and past messages that clients can replay",
  queues: "Queues",
  queue: "Queue",
  waiting: "Waiting",
  consumers: "Consumers",
  noQueues: "There are no queues yet",
  noQueuesText:
    "A queue gives each message to one consumer, and keeps it while there is none. The first subscription creates the queue:",
  consume: "This command takes messages out of the queue:",
  deleteQueue: "Delete the queue",
  deleteText: (queue: string, count: string) =>
    `This deletes ${queue} with its waiting messages (${count}), and disconnects its consumers. You cannot undo it.`,
  deleted: "The queue has been deleted.",
  configured: (name: string) => `To delete this queue, first remove queues.${name} from the configuration.`,
  streams: "Streams",
  stream: "Stream",
  stored: "Stored",
  firstOffset: "First offset",
  nextOffset: "Next offset",
  noStreams: "There are no streams yet",
  noStreamsText:
    "A stream records messages, so that clients can replay them. Add lines like these to the configuration file, and reload it:",
  replay: "This command gets the messages of the last ten minutes, and then new ones:",
};
