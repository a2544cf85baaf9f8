import type { queues as English } from "../en/queues";

export const queues: typeof English = {
  about: "Les files répartissent les messages entre des consommateurs. Les flux les conservent pour la relecture.",
  queues: "Files",
  queue: "File",
  waiting: "En attente",
  consumers: "Consommateurs",
  noQueues: "Il n’y a pas encore de file",
  noQueuesText:
    "Une file remet chaque message à un seul consommateur, et conserve les messages tant qu’aucun consommateur n’est connecté. Le premier abonnement crée la file :",
  consume: "Cette commande consomme les messages de la file :",
  deleteQueue: "Supprimer la file",
  deleteText: (queue, count) =>
    `Cela supprime ${queue} avec ses messages en attente (${count}) et déconnecte ses consommateurs. C’est irréversible.`,
  deleted: "La file a été supprimée.",
  configured: (name) => `Pour supprimer cette file, retirez d’abord queues.${name} de la configuration.`,
  paused: "Files en pause",
  pausedKinds: { rule: "Règle de données", bridge: "Pont", queue: "File", stream: "Flux", webhook: "Webhook" },
  discard: "Supprimer la file en pause",
  discardText: (backlog, count) =>
    `${backlog} ne figure plus dans la configuration. Cela supprime les messages conservés (${count}), et c’est irréversible. Pour les garder, rétablissez cette entrée.`,
  discarded: (count) => `Messages supprimés : ${count}`,
  longest: "Files les plus longues",
  noneWaiting: "Aucun message conservé n’attend un client, un pont ou un consommateur.",
  kind: "Type",
  kinds: { session: "Session", bridge: "Pont", queue: "File nommée", share: "Groupe partagé" },
  tenant: "Locataire",
  oldest: "Âge du plus ancien message",
  atLeast: (time) => `au moins ${time}`,
  fullBytes: "Taille une fois pleine",
  fullAt: "Saturation prévue",
  isFull: "pleine",
  fullInTenYears: "dans plus de dix ans",
  notGrowing: "ne grandit pas",
  showClient: "Voir le client",
  hasMembers: "Pour supprimer cette file, déconnectez d’abord les membres du groupe, ou retirez leurs abonnements.",
  deleteSessionText: (client, count) =>
    `Cela supprime la session de ${client} avec ses abonnements et ses messages en attente (${count}), et déconnecte le client. C’est irréversible.`,
  deleteBridgeText: (bridge, count) =>
    `Cela supprime les messages qui attendent ${bridge} (${count}). Si le pont est toujours configuré, il repart avec une file vide. C’est irréversible.`,
  deleteGroupText: (group, count) =>
    `Cela supprime les messages en attente (${count}) de ${group}, et les abonnements de ses membres au groupe. C’est irréversible.`,
  streams: "Flux",
  stream: "Flux",
  stored: "Conservés",
  firstOffset: "Premier offset",
  nextOffset: "Prochain offset",
  noStreams: "Il n’y a pas encore de flux",
  noStreamsText:
    "Un flux enregistre des messages pour que les clients puissent les relire. Ajoutez des lignes comme celles-ci au fichier de configuration, puis rechargez-le :",
  replay: "Cette commande reçoit les messages des dix dernières minutes, puis les nouveaux :",
};
