import type { messages as English } from "../en/messages";

export const messages: typeof English = {
  payloadAs: "Afficher le contenu en",
  payloadViews: { text: "Texte", json: "JSON", hex: "Hexa", base64: "Base64" },
  copyPayload: "Copier le contenu",
  noPayload: "Le contenu est vide.",
  payloadCut: "L’affichage est tronqué. La copie contient tout le contenu.",
  binary: "binaire",
  searchFilter: "Filtre de topic, comme plant/#",
  showAll: "Tout afficher",
  who: "Qui le recevrait ?",
  tree: "Voir dans l’arbre des topics",

  retainedAbout:
    "Le dernier message publié sur chaque topic avec l’indicateur retain. Les nouveaux abonnés le reçoivent aussitôt.",
  retainedTitle: "Message retenu",
  stored: "Enregistré",
  noRetained: "Aucun message retenu",
  noRetainedText: "Publiez avec l’indicateur retain pour que le message attende ici les futurs abonnés :",
  noRetainedLike: "Aucun topic correspondant à ce filtre n’a de message retenu.",
  removeRetained: "Supprimer le message retenu",
  removeRetainedTitle: "Supprimer ce message retenu ?",
  removeRetainedText: (topic, size) =>
    `Cela supprime le message de ${topic} (${size}). Les nouveaux abonnés ne le recevront pas. Les abonnés actuels reçoivent un message vide.`,
  removedRetained: "Le message retenu a été supprimé",
  removeAllRetained: "Tout supprimer…",
  removeAllRetainedTitle: "Supprimer tous ces messages retenus ?",
  removeAllRetainedText: (filter, count) =>
    `Cela supprime ${count} ${count === "1" ? "message retenu qui correspond" : "messages retenus qui correspondent"} à ${filter}, ainsi que ceux qui arrivent entre-temps. Les abonnés actuels reçoivent un message vide pour chacun.`,
  removedAllRetained: "Les messages retenus ont été supprimés",

  delayedAbout: "Les messages publiés sur $delayed/SECONDES/TOPIC attendent ici leur échéance.",
  delayedTitle: "Message différé",
  due: "Échéance",
  dueAt: "Publication prévue",
  noDelayed: "Aucun message différé",
  noDelayedText: "Cette commande publie sur plant/valve dans deux minutes :",
  cancelDelayed: "Annuler le message",
  cancelDelayedTitle: "Annuler ce message ?",
  cancelDelayedText: (topic, size) => `Cela supprime le message pour ${topic} (${size}). Il ne sera pas publié.`,
  canceledDelayed: "Le message a été annulé",

  slowAbout: "Les abonnés qui ont tardé à acquitter ces dernières minutes, ou dont la file d’attente a grandi. Chaque nœud ne liste que les plus lents, 100 par défaut (metrics.slow-subscribers.count).",
  slowViews: { latency: "Par latence", growth: "Par croissance" },
  latency: "Latence",
  times: "Messages en retard",
  timesAbout: "Nombre de messages qui ont dépassé le seuil de latence",
  queued: "En attente",
  inFlight: "En cours d’envoi",
  growth: "Croissance",
  growthAbout: "Hausse du nombre de messages en attente depuis le début de la période",
  growthEach: "Par seconde",
  last: "Dernière occurrence",
  noSlow: "Aucun abonné lent",
  noSlowText:
    "Tous les abonnés acquittent dans le délai (metrics.slow-subscribers.threshold), et aucune file d’attente ne grandit.",
  forget: "Effacer",
  forgetTitle: "Effacer cette liste ?",
  forgetText: (count, shown) =>
    count === 1
      ? "Cela supprime les mesures d’un abonné. S’il est encore lent, il réapparaît."
      : `Cela supprime les mesures de ${shown} abonnés. Ceux qui sont encore lents réapparaissent.`,
  forgotten: "La liste a été effacée",

  dropsAbout: (total) => `Messages écartés depuis le démarrage : ${total}`,
  reasons: "Motifs",
  count: "Messages",
  recorded: "Relevés",
  allReasons: "Tous les motifs",
  otherReasons: (count) =>
    count === 1 ? "Afficher 1 motif qui ne s’est pas produit" : `Afficher ${count} motifs qui ne se sont pas produits`,
  fewerReasons: "Masquer les motifs qui ne se sont pas produits",
  reason: {
    "queue-full": [
      "File pleine",
      "Une file a atteint limits.queue-messages ou limits.queue-bytes.",
      "Par défaut, une file stockée ne perd rien d’acquitté, car l’émetteur est refusé. Des messages acquittés sont perdus pour une session non persistante trop en retard, et avec limits.queue-full: drop-oldest.",
    ],
    "no-room": [
      "Plus de place",
      "Une file, un arriéré ou un flux occupe quatre fois la place restante. Videz-le ou supprimez-le, ou faites de la place sur le disque ou dans limits.store-bytes.",
      "Aucun message acquitté n’a été perdu : Relais a refusé le nouveau message.",
    ],
    "store-full": [
      "Stockage plein",
      "Le stockage a atteint sa limite : limits.store-bytes, ou la limite des messages retenus ou différés.",
      "Par défaut, Relais refuse le nouveau message, et rien d’acquitté n’est perdu. Avec limits.queue-full: drop-oldest, des messages acquittés sont perdus.",
    ],
    "queue-deleted": [
      "File supprimée",
      "Un opérateur a supprimé une file dans laquelle ces messages attendaient.",
      "Les messages étaient acquittés, et sont perdus.",
    ],
    "replay-behind": [
      "Relecture trop lente",
      "Un flux a supprimé ces messages avant qu’une relecture les atteigne. Augmentez sa rétention ou limits.stream-bytes.",
      "Les messages étaient acquittés, et cette relecture les a manqués.",
    ],
    "tenant-full": [
      "Quota du locataire atteint",
      "Un locataire a atteint sa limite stored-bytes.",
      "Par défaut, Relais refuse le nouveau message ou testament, et rien d’acquitté n’est perdu. Avec limits.tenant-eviction, les sessions hors ligne perdent des messages acquittés.",
    ],
    "will-outdated": [
      "Testament périmé",
      "Après l’arrêt d’un nœud, Relais a différé un testament retenu pour laisser son client se reconnecter. Entre-temps, un message retenu plus récent a été publié sur le même topic.",
      "Relais n’a supprimé que le testament, et a gardé le message plus récent.",
    ],
    "not-recorded": [
      "Non enregistré",
      "L’arriéré d’une règle de données était plein, ou le stockage n’a pas pu enregistrer des messages QoS 0 pour une règle ou un flux. Les abonnés les ont tout de même reçus. Utilisez QoS 1 si chaque point compte.",
      "Aucun message acquitté n’a été perdu : seule la QoS 0 est concernée.",
    ],
    "disk-full": [
      "Disque plein",
      "Le disque est presque plein (limits.disk-reserve-bytes). Relais ne stocke plus de messages tant qu’il n’y a pas de place.",
      "Aucun message acquitté n’a été perdu.",
    ],
    expired: [
      "Expiré",
      "Le message a expiré avant que l’abonné ne le reçoive. C’est l’émetteur qui a fixé ce délai.",
      "En QoS 1 et 2, le message était acquitté, et il est perdu pour ce destinataire.",
    ],
    "too-large": [
      "Trop grand",
      "Le message dépasse le Maximum Packet Size de l’abonné, ou la taille d’une entrée du journal du cluster.",
      "Dans le premier cas, cet abonné a manqué un message peut-être acquitté. Dans le second, l’émetteur a été refusé.",
    ],
    "slow-consumer": [
      "Consommateur lent",
      "Les messages QoS 0 sont arrivés plus vite que le client ne les lisait. Relais a supprimé le plus ancien de ceux qui attendaient en mémoire.",
      "Les livraisons en QoS 1 et 2 ne sont pas concernées.",
    ],
    "not-authorized": [
      "Non autorisé",
      "Une règle d’accès interdit à l’abonné de recevoir ce message.",
      "En QoS 1 et 2, le message était acquitté, et il est perdu pour ce destinataire.",
    ],
    "no-member": [
      "Aucun membre",
      "L’abonnement partagé n’avait plus de membre capable de recevoir le message.",
      "En QoS 1 et 2, le message était acquitté, et il est perdu pour ce destinataire.",
    ],
    "node-behind": [
      "Nœud en retard",
      "Un autre nœud du cluster était injoignable, ou trop lent pour accepter le message.",
      "Aucun message acquitté n’a été perdu : seule la QoS 0 est concernée.",
    ],
    "session-ended": [
      "Session terminée",
      "La session de l’abonné a expiré, ou a été supprimée ou remplacée, pendant que le message attendait.",
      "En QoS 1 et 2, le message était acquitté, et il est perdu pour ce destinataire.",
    ],
    events: [
      "Événements",
      "Les événements des clients ($events/…) se sont produits plus vite que Relais ne pouvait les publier.",
      "Aucun message d’un client n’a été perdu.",
    ],
  },
  records: "Relevés",
  recordsAbout:
    "Un échantillon : jusqu’à 10 par seconde pour chaque motif. Le nœud garde les 256 derniers. Les totaux ci-dessus comptent tous les messages.",
  receiver: "Non remis à",
  publisher: "Publié par",
  broker: "le broker",
  nobody: "aucun client précis",
  searchClient: "Le destinataire ou l’émetteur est…",
  refusedToo: (total) => `Messages refusés depuis le démarrage : ${total}. Ceux que les règles d’accès interdisent ne sont pas comptés ici.`,
  noDrops: "Aucun message n’a été écarté",
  noDropsText: "Des messages peuvent encore attendre dans les files des clients. Les messages QoS 0 manqués par des clients hors ligne ne sont pas comptés.",
  noRecordsLike: "Aucun relevé trouvé",
  noRecordsLikeText:
    "Les relevés ne sont qu’un échantillon, perdu à l’arrêt du nœud. Les totaux ci-dessus sont complets.",

  metricsAbout:
    "Le nombre de messages par filtre de topic. Les filtres sont conservés après un redémarrage, mais les compteurs repartent de 0.",
  messagesIn: "Reçus",
  messagesOut: "Envoyés",
  messagesDropped: "Écartés",
  inEach: "Débit reçu",
  outEach: "Débit envoyé",
  bytesIn: "Octets reçus",
  bytesOut: "Octets envoyés",
  bytesEach: (rate) => `${rate}/s`,
  total: "Total",
  each: "Par seconde",
  addFilter: "Ajouter un filtre",
  addFilterAbout: "Un topic, ou un filtre avec + et #. Vous pouvez en ajouter jusqu’à 512.",
  addedFilter: "Relais compte désormais les messages de ce filtre",
  since: "Compté depuis",
  by: "Ajouté par",
  noMetrics: "Aucune métrique de topic pour l’instant",
  noMetricsText: "Ajoutez un topic ou un filtre pour voir combien de messages entrent et sortent.",
  removeFilter: "Ne plus compter",
  removeFilterTitle: "Ne plus compter ce filtre ?",
  removeFilterText: (filter, messagesIn, messagesOut) =>
    `Cela supprime les compteurs de ${filter} : ${messagesIn} en entrée, ${messagesOut} en sortie. Les messages ne sont pas touchés.`,
  removedFilter: "Relais ne compte plus ce filtre",
  noListener:
    "Ce nœud n’a pas de port d’écoute TCP non chiffré. La page des ports d’écoute indique où les clients peuvent se connecter.",
};
