import type { setAside as English } from "../en/set-aside";

export const setAside: typeof English = {
  title: "Messages mis de côté",
  of: (destination) => `Messages mis de côté\u00a0: ${destination}`,
  ofRemoved: "Messages mis de côté pour des destinations retirées",
  kinds: { sink: "Destination", bridge: "Pont", webhook: "Webhook" },
  badge: (_count, shown) => `${shown} mis de côté`,
  summary: (count, shown, size) =>
    count === 1 ? `1 message est mis de côté (${size})` : `${shown} messages sont mis de côté (${size})`,
  lastReason: "Dernier motif\u00a0:",
  automatic: "Relais renvoie les messages mis de côté jusqu’à ce qu’ils arrivent ou qu’un opérateur les supprime.",
  manual:
    "Relais conserve les messages mis de côté jusqu’à ce qu’un opérateur les renvoie ou les supprime. Corrigez la cause avant de les renvoyer.",
  removed: "Cette destination ne figure plus dans la configuration. Pour renvoyer ses messages, rétablissez-la.",
  retrying: "Renvoi en cours",
  show: "Afficher les messages",
  hide: "Masquer les messages",
  retryAll: "Tout renvoyer",
  retryOne: "Renvoyer ce message",
  retried: (count) => `Messages à renvoyer\u00a0: ${count}`,
  discard: "Supprimer",
  discardAll: "Tout supprimer",
  discardOne: "Supprimer ce message",
  discardTitle: "Supprimer les messages mis de côté",
  discardText: (destination, count, shown) =>
    `${destination}\u00a0: cela supprime ${count === 1 ? "1 message" : `${shown} messages`}, et c’est irréversible. Les messages mis de côté à partir de maintenant sont conservés.`,
  discardOneText: (topic) => `Cela supprime le message publié sur ${topic}, et c’est irréversible.`,
  discarded: (count) => `Messages supprimés\u00a0: ${count}`,
  message: (id) => `Message mis de côté ${id}`,
  rule: "Règle de données",
  event: "Événement",
  arrivedAt: "Reçu",
  setAsideAt: "Mis de côté",
};
