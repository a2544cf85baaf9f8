/** Messages: retained, delayed, dropped, counted, and what is in them. */
export const messages = {
  payloadAs: "Show the payload as",
  payloadViews: { text: "Text", json: "JSON", hex: "Hex", base64: "Base64" },
  copyPayload: "Copy the payload",
  noPayload: "The payload is empty.",
  payloadCut: "Only the beginning is shown. The copy contains everything.",
  binary: "binary",
  searchFilter: "Topic filter, like plant/#",
  showAll: "Show all",
  who: "Who would receive this?",
  tree: "Show in the topic tree",

  retainedAbout:
    "The last message on each topic that was published with the retain flag. New subscribers receive it at once.",
  retainedTitle: "Retained message",
  stored: "Stored",
  noRetained: "There are no retained messages",
  noRetainedText: "Publish with the retain flag, and the message waits here for later subscribers:",
  noRetainedLike: "No topic that matches this filter has a retained message.",
  removeRetained: "Remove the retained message",
  removeRetainedTitle: "Remove this retained message?",
  removeRetainedText: (topic: string, size: string) =>
    `This deletes the message on ${topic} (${size}). New subscribers will not receive it. Current subscribers receive an empty message.`,
  removedRetained: "The retained message was removed",
  removeAllRetained: "Remove all…",
  removeAllRetainedTitle: "Remove all of these retained messages?",
  removeAllRetainedText: (filter: string, count: string, more: boolean) =>
    `This deletes ${more ? "more than " : ""}${count} ${count === "1" ? "retained message that matches" : "retained messages that match"} ${filter}, and any that arrive in the meantime. Current subscribers receive an empty message for each.`,
  removedAllRetained: "The retained messages were removed",

  delayedAbout: "Messages that clients publish to $delayed/SECONDS/TOPIC wait here until they are due.",
  delayedTitle: "Delayed message",
  due: "Due",
  dueAt: "Due at",
  noDelayed: "There are no delayed messages",
  noDelayedText: "This command publishes to plant/valve in two minutes:",
  cancelDelayed: "Cancel the message",
  cancelDelayedTitle: "Cancel this message?",
  cancelDelayedText: (topic: string, size: string) =>
    `This deletes the message to ${topic} (${size}). It will not be published.`,
  canceledDelayed: "The message was cancelled",

  slowAbout: "Subscribers that acknowledged slowly in the last few minutes, or whose queue grew.",
  slowViews: { latency: "By latency", growth: "By growth" },
  latency: "Latency",
  times: "Late messages",
  timesAbout: "How often a message took longer than the threshold",
  queued: "Queued",
  inFlight: "In flight",
  growth: "Growth",
  growthAbout: "How many more messages wait now than at the start of the window",
  growthEach: "Per second",
  last: "Last time",
  noSlow: "There are no slow subscribers",
  noSlowText:
    "All subscribers acknowledge within the threshold (metrics.slow-subscribers.threshold), and no queue grows.",
  forget: "Clear",
  forgetTitle: "Clear this list?",
  forgetText: (count: number, shown: string) =>
    count === 1
      ? "This deletes the measurements of 1 subscriber. If it is still slow, it appears again."
      : `This deletes the measurements of ${shown} subscribers. Those that are still slow appear again.`,
  forgotten: "The list has been cleared",

  dropsAbout: (total: string) => `Messages dropped since startup: ${total}`,
  reasons: "Reasons",
  count: "Messages",
  recorded: "Recorded",
  allReasons: "All reasons",
  otherReasons: (count: number) =>
    count === 1 ? "Show 1 reason that did not occur" : `Show ${count} reasons that did not occur`,
  fewerReasons: "Hide reasons that did not occur",
  reason: {
    "queue-full": [
      "Queue full",
      "The queue of an offline or slow client was full. Relais dropped the oldest message, or refused the new one (limits.queue-messages, limits.queue-bytes, limits.queue-full).",
    ],
    "store-full": [
      "Store full",
      "The store has reached its limit: limits.store-bytes, or the limit of retained or delayed messages.",
    ],
    "queue-deleted": ["Queue deleted", "An operator deleted a queue while these messages were waiting in it."],
    "replay-behind": [
      "Replay too slow",
      "A stream deleted these messages before a replay reached them. Increase its retention or limits.stream-bytes.",
    ],
    "tenant-full": [
      "Tenant full",
      "A tenant has reached its stored-bytes. Relais dropped the oldest messages of an offline session, or refused the new message.",
    ],
    "will-outdated": [
      "Outdated will",
      "A retained will had waited for its client after a node stopped. Meanwhile, a client published a newer retained message to its topic.",
    ],
    "not-recorded": [
      "Not recorded",
      "QoS 0 messages came faster than the store could record them for a data rule. Subscribers still received them. Use QoS 1 if every point matters.",
    ],
    "disk-full": [
      "Disk full",
      "The disk is nearly full (limits.disk-reserve-bytes). Relais stores no more messages until there is space.",
    ],
    expired: ["Expired", "The message expired before the subscriber received it. The publisher set this expiry."],
    "too-large": ["Too large", "The message is larger than the client accepts (its Maximum Packet Size)."],
    "slow-consumer": [
      "Slow consumer",
      "QoS 0 messages arrived faster than the client read them. Relais dropped the oldest one that was waiting in memory.",
    ],
    "not-authorized": ["Not authorized", "An access rule does not allow the subscriber to receive this message."],
    "no-member": ["No member", "The shared group had no member left that could receive the message."],
    "node-behind": ["Node behind", "Another node of the cluster was not reachable, or too slow to take the message."],
    "session-ended": [
      "Session ended",
      "The session of the subscriber ended, or the client connected again, while the message was on its way.",
    ],
    events: ["Events", "Client events ($events/…) happened faster than Relais could publish them."],
  } as Record<string, readonly [name: string, about: string]>,
  records: "Records",
  recordsAbout:
    "A sample: up to 10 a second for each reason. The node keeps the newest 256. The counts above include every message.",
  receiver: "Not delivered to",
  publisher: "Published by",
  broker: "the broker",
  nobody: "no single client",
  searchClient: "Receiver or publisher is…",
  refusedToo: (total: string) => `Messages refused since startup: ${total}. Those that access rules deny do not count as dropped.`,
  noDrops: "No messages were dropped",
  noDropsText: "Messages may still wait in the queues of clients.",
  noRecordsLike: "No matching records",
  noRecordsLikeText:
    "The records are only a sample, and the node forgets them when it stops. The counts above are complete.",

  metricsAbout:
    "The number of messages on the topics that match a filter. After a restart the filters are still there, but the counts start again at 0.",
  messagesIn: "In",
  messagesOut: "Out",
  messagesDropped: "Dropped",
  inEach: "Rate in",
  outEach: "Rate out",
  bytesIn: "Bytes in",
  bytesOut: "Bytes out",
  bytesEach: (rate: string) => `${rate}/s`,
  total: "Total",
  each: "Per second",
  addFilter: "Add a filter",
  addFilterAbout: "A topic, or a filter with + and #. You can add up to 512.",
  addedFilter: "Relais now counts the messages of this filter",
  since: "Counted since",
  by: "By",
  noMetrics: "There are no filters to count yet",
  noMetricsText: "Add a topic or a filter to see how many messages go in and out.",
  removeFilter: "Stop counting",
  removeFilterTitle: "Stop counting this filter?",
  removeFilterText: (filter: string, messagesIn: string, messagesOut: string) =>
    `This deletes the counts of ${filter}: ${messagesIn} in, ${messagesOut} out. It does not affect messages.`,
  removedFilter: "Relais no longer counts this filter",
  noListener: "This node has no unencrypted TCP listener. The listeners page shows where clients can connect.",
};
