/** The forms of bridges, queues, streams, webhooks and listeners. */
export const entries = {
  edit: (name: string) => `Edit ${name}`,
  saved: "The change has been saved.",
  changedMeanwhile: "Someone else changed this entry while you were editing. Close the form and open it again.",
  deletesMore: "This would now delete more than is shown here. Nothing was deleted. Close this dialog and open it again.",
  forFile:
    "This list cannot be saved from the dashboard. The form validates your entry and generates YAML for the configuration file.",
  wholeList:
    "Copy this YAML into the configuration file on each node. The list in the file must contain every entry that you want to keep. Command-line options such as --listen override the list.",
  byDefault: "default",
  oneALine: "One value per line.",
  addRow: "Add row",
  labels: {
    topics: "Topics",
    direction: "Direction",
    "local-prefix": "Local prefix",
    "remote-prefix": "Remote prefix",
    retention: "Retention",
    events: "Events",
    bind: "Address",
    transport: "Transport",
    "tls.acme": "ACME certificate",
    "tls.certificate": "Certificate",
    "tls.key": "Private key",
    "allow-anonymous": "Allow anonymous clients",
  },
  bridges: {
    add: "Add bridge",
    editText: "The bridge reconnects when you save.",
    removeText: "The bridge disconnects. Its queued messages are kept as a paused backlog.",
    hints: {
      url: "URL of the remote broker: mqtt://, mqtts://, ws:// or wss://.",
      topics: "“out” sends messages to the remote broker, and “in” receives messages from it.",
    },
  },
  queues: {
    add: "Add queue",
    editText: "Changing the topic filter creates a new queue. The old queue remains until you delete it.",
    removeText:
      "The queue keeps its messages. Without consumers, it becomes a paused backlog and collects no new messages.",
    hints: {
      filter: "The queue stores QoS 1 and QoS 2 messages that match this filter.",
    },
  },
  streams: {
    add: "Add stream",
    editText: "Shortening the retention deletes older messages.",
    removeText: "The stream stops recording. Its messages are kept as a paused backlog.",
    hints: {
      retention: "How long messages remain available for replay.",
    },
  },
  webhooks: {
    add: "Add webhook",
    editText:
      "Waiting events are kept. If you rename the webhook, its QoS 1 and 2 messages stay in a paused backlog, and its other events are dropped.",
    removeText:
      "Relais stops sending to this service. Waiting QoS 1 and 2 messages are kept as a paused backlog. Other waiting events are dropped.",
    hints: {
      url: "“Test” sends a POST request with an empty event list.",
      topics: "Topic filters. They apply only to message.published events.",
    },
  },
  listeners: {
    add: "Add listener",
    editText: "Changing any setting other than a limit can disconnect this listener’s clients.",
    removeText: "The listener closes, and its clients are disconnected.",
    hints: {
      bind: "Host and port. Use 127.0.0.1 for this machine only, or 0.0.0.0 for all network interfaces.",
      "tls.acme": "Requires the acme section in the configuration. Leave the two file paths below empty.",
      "tls.certificate": "Path to the certificate file on the node.",
      "tls.key": "Path to the private key file. Leave empty if the certificate file contains the key.",
      "allow-anonymous": "By default, clients without a user name are allowed only on loopback addresses.",
    },
  },
};
