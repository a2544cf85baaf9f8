export const nodes = {
  cluster: "Cluster",
  show: "Show nodes",
  ready: (ready: number, all: number) => `Nodes ready: ${ready} of ${all}.`,
  added: "Figures cover the whole cluster.",
  busiest: "Busiest node",
  single: "This node is not part of a cluster.",
  own: "serves this page",
  role: "Role",
  clients: "Clients",
  received: "In",
  sent: "Out",
  lag: "Lag",
  replication: "Replication",
  leaderChanges: "Leader changes",
  version: "Version",
  uptime: "Uptime",
  gone: "This node is unreachable. Start the node or check the network. It will catch up automatically.",
  meanings: "Glossary",
  roleMeans: "The leader orders all changes, and the followers apply them. Clients can connect to any node.",
  lagMeans: "The number of changes that the node has not applied yet. If the lag keeps growing, the node is too slow.",
  replicationMeans: "The time that the cluster takes to commit a change (99th percentile over the last 10 seconds).",
  leaderChangesMeans:
    "Counted since the node started. Frequent leader changes indicate network problems or an overloaded node.",
  tryTitle: "Try a cluster",
  tryText: "A three-node cluster keeps working if one node fails. This command starts three nodes on your machine:",
  missing: (count: number, nodes: string) =>
    `${count === 1 ? `Node ${nodes} is` : `Nodes ${nodes} are`} unreachable. Lists and figures may be incomplete.`,
  noMajority: (node: string) => `Node ${node} has no quorum: it cannot reach a majority of the nodes.`,
  noLog: (node: string) => `Node ${node} cannot use the cluster log.`,
  noLogMeans: "The node refuses new clients and changes, and does not acknowledge messages that must be stored.",
  startLog: (log: string) =>
    `Check the log server (${log}) and the network connection to it. See the alarm for details.`,
  noMajorityMeans:
    "The node refuses new clients and changes, and does not acknowledge messages that must be stored. Stored messages are safe.",
  startThem: (nodes: string) =>
    `Start the nodes that are down (${nodes}) or fix the network. The cluster then recovers automatically.`,
  electing:
    "The nodes are electing a leader. If this takes more than a few seconds, check that the nodes can reach each other on both cluster ports.",
  late: (nodes: string) => `Data from ${nodes} may be missing.`,
  heap: (used: string, all: string) => `${used} of ${all} heap in use`,
  disk: "Disk",
  free: (free: string, all: string) => `${free} of ${all} free`,
  drain: "Drain",
  drainText:
    "The node moves its clients to the other nodes, and accepts no connections until you resume or restart it.",
  resume: "Resume",
  transfer: "Make leader",
  removeText:
    "The node is permanently removed from the cluster. If it is running, it disconnects its clients and stops.",
  removed: "This node has left the cluster. Open the dashboard on another node.",
  removeOwn: "This node serves the current page, so you will need to open the dashboard on another node.",
  add: "Add node",
  addressHint: "The address that other nodes use to reach the new node. Leave empty if you use cluster.discovery.",
  voting: "Voting member (counts toward the quorum)",
  startNew:
    "The node can now join. Configure it like the other nodes, but with these settings, and start it with an empty data directory:",
  rebalance: {
    begin: "Rebalance",
    about: "Rebalancing moves clients to a node that has too few, for example after a restart.",
    beginText:
      "Relais disconnects 100 clients per second so that they reconnect. Persistent sessions lose no QoS 1 or QoS 2 messages.",
    stop: "Stop rebalancing",
    stopText: "The remaining clients stay on their current nodes.",
    running: (sent: number) => `Rebalancing. Clients moved: ${sent}.`,
    done: (sent: number) => `The last rebalance completed. Clients moved: ${sent}.`,
    ended: (why: string) => `The last rebalance stopped early: ${why}.`,
  },
  upgradePending: "All nodes run the new version. Some new features are unavailable until you finalize the upgrade.",
  finalize: "Finalize upgrade",
  finalizeText: "After you finalize, earlier versions can no longer run in this cluster. This cannot be undone.",
  states: {
    ready: "ready",
    starting: "starting",
    "no-quorum": "no quorum",
    draining: "draining",
    gone: "down",
  } as Record<string, string>,
  roles: { single: "standalone", leader: "leader", follower: "follower", learner: "learner" } as Record<
    string,
    string
  >,
  noLeader: "No leader",
  upToDate: "up to date",
  behind: (changes: string) => `lag: ${changes}`,
  twoNodes: "A two-node cluster cannot tolerate a node failure.",
  twoNodesMeans:
    "The quorum requires both nodes: if one node stops, the other refuses new clients and changes. Add a third voting node.",
};
