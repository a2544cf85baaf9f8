export const nodes = {
  cluster: "Cluster",
  show: "Show nodes",
  ready: (ready: number, all: number) => `Nodes ready: ${ready} of ${all}.`,
  added: "The figures are for the whole cluster.",
  busiest: "Busiest node",
  single: "This node is not part of a cluster.",
  own: "serves this page",
  role: "Role",
  clients: "Clients",
  received: "In/s",
  sent: "Out/s",
  lag: "Lag",
  replication: "Replication",
  leaderChanges: "Leader changes",
  version: "Version",
  uptime: "Up for",
  gone: "This node does not answer. Start it, or check the network. It catches up by itself.",
  meanings: "What the columns mean",
  roleMeans: "The leader puts all changes in order, and the followers apply them. Clients can use any node.",
  lagMeans: "Changes that the node has not applied yet. If the number keeps growing, the node is too slow.",
  replicationMeans:
    "The time until the cluster has stored a change. In the last 10 seconds, 99% of the changes were faster.",
  leaderChangesMeans: "Counted since the node started. Frequent changes point to a bad network or an overloaded node.",
  tryTitle: "Try a cluster",
  tryText: "Three nodes keep working when one of them dies. This command starts three on your machine:",
  missing: (nodes: string) => `No answer from ${nodes}. Lists and figures may be incomplete.`,
  noMajority: (node: string) => `Node ${node} cannot reach a majority of the cluster.`,
  noLog: (node: string) => `Node ${node} cannot use the log of the cluster.`,
  noLogMeans: "It refuses new clients and changes, and acknowledges no message that must be stored.",
  startLog: (log: string) => `Check the server of the log (${log}), and the network to it. The alarm has the details.`,
  noMajorityMeans:
    "It refuses new clients and changes, and acknowledges no message that must be stored. Stored messages are safe.",
  startThem: (nodes: string) =>
    `Start the nodes that are gone (${nodes}), or repair the network. The cluster then continues by itself.`,
  electing:
    "The nodes are choosing a leader. If this takes more than a few seconds, check that they can reach each other on both cluster ports.",
  states: {
    ready: "ready",
    starting: "starting",
    "no-quorum": "no quorum",
    draining: "draining",
    gone: "gone",
  } as Record<string, string>,
  roles: { single: "single", leader: "leader", follower: "follower", learner: "learner" } as Record<
    string,
    string
  >,
};
