import type { Destroys } from "../en/operator";

const destroys: Destroys = {
  sessions: "sessions et leurs messages en attente",
  owners: "propriétaires des sessions",
  subscriptions: "abonnements",
  queues: "files et leurs messages",
  retained: "messages retenus",
  delayed: "messages différés",
  setAside: "messages mis de côté",
  blocking: "messages qui bloquent l’historique ou la republication",
  points: "valeurs des bases de données (en les écrasant)",
  devices:
    "appareils découverts ou personnalisés avec leurs tuiles, alarmes et règles de données automatiques inutilisées",
  ignored: "liste des appareils ignorés",
  activity: "activité passée des appareils",
  boards: "tableaux et leurs liens",
  bans: "exclusions",
  traces: "traces",
  topicMetrics: "mesures par topic",
  slow: "liste des abonnés lents",
};

export const operatorDestroys = "Peut supprimer ou écraser : " + Object.values(destroys).join(" ; ");
