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
