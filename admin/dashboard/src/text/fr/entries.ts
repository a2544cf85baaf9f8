import type { entries as English } from "../en/entries";

export const entries: typeof English = {
  edit: (name) => `Modifier ${name}`,
  saved: "La modification a été enregistrée.",
  changedMeanwhile: "Quelqu’un d’autre a modifié cette entrée entre-temps. Fermez le formulaire, puis rouvrez-le.",
  deletesMore: "Cela supprimerait maintenant plus que ce qui est indiqué ici. Rien n’a été supprimé. Fermez cette fenêtre, puis rouvrez-la.",
  forFile:
    "Cette liste ne peut pas être enregistrée depuis le tableau de bord. Le formulaire valide votre entrée et génère le YAML pour le fichier de configuration.",
  wholeList:
    "Copiez ce YAML dans le fichier de configuration de chaque nœud. La liste du fichier doit contenir toutes les entrées à conserver. Les options de ligne de commande comme --listen sont prioritaires.",
  byDefault: "par défaut",
  oneALine: "Une valeur par ligne.",
  addRow: "Ajouter une ligne",
  labels: {
    topics: "Topics",
    direction: "Sens",
    "local-prefix": "Préfixe local",
    "remote-prefix": "Préfixe distant",
    retention: "Rétention",
    events: "Événements",
    bind: "Adresse",
    transport: "Transport",
    "tls.acme": "Certificat ACME",
    "tls.certificate": "Certificat",
    "tls.key": "Clé privée",
    "allow-anonymous": "Autoriser les clients anonymes",
  },
  bridges: {
    add: "Ajouter un pont",
    editText: "Le pont se reconnecte quand vous enregistrez une modification.",
    removeText: "Le pont se déconnecte. Ses messages en attente sont conservés dans une file en pause.",
    hints: {
      url: "URL du broker distant : mqtt://, mqtts://, ws:// ou wss://.",
      topics: "« out » envoie les messages au broker distant, « in » les en reçoit.",
    },
  },
  queues: {
    add: "Ajouter une file",
    editText:
      "Modifier le filtre de topic crée une nouvelle file. L’ancienne file est conservée jusqu’à sa suppression.",
    removeText:
      "La file conserve ses messages. Sans consommateur, elle est mise en pause et ne reçoit plus de nouveaux messages.",
    hints: {
      filter: "La file conserve les messages QoS 1 et 2 qui correspondent à ce filtre.",
    },
  },
  streams: {
    add: "Ajouter un flux",
    editText: "Réduire la rétention supprime les messages plus anciens.",
    removeText: "Le flux cesse d’enregistrer. Ses messages sont conservés dans une file en pause.",
    hints: {
      retention: "Durée pendant laquelle un message peut être relu.",
    },
  },
  webhooks: {
    add: "Ajouter un webhook",
    editText:
      "Les événements en attente sont conservés. Si vous renommez le webhook, ses messages QoS 1 et 2 restent dans une file en pause, et ses autres événements sont supprimés.",
    removeText:
      "Relais cesse d’envoyer à ce service. Les messages QoS 1 et 2 en attente sont conservés dans une file en pause. Les autres événements en attente sont supprimés.",
    hints: {
      url: "« Tester » envoie une requête POST avec une liste d’événements vide.",
      topics: "Filtres de topic. Ils ne concernent que les événements message.published.",
    },
  },
  listeners: {
    add: "Ajouter un port d’écoute",
    editText: "Modifier un paramètre autre qu’une limite peut déconnecter les clients de ce port.",
    removeText: "Le port se ferme et ses clients sont déconnectés.",
    hints: {
      bind: "Hôte et port. 127.0.0.1 pour cette machine seulement, 0.0.0.0 pour toutes les interfaces réseau.",
      "tls.acme": "Nécessite la section acme dans la configuration. Laissez vides les deux chemins ci-dessous.",
      "tls.certificate": "Chemin du fichier de certificat sur le nœud.",
      "tls.key": "Chemin du fichier de clé privée. Laissez vide si le fichier de certificat contient la clé.",
      "allow-anonymous":
        "Par défaut, les clients sans nom d’utilisateur ne sont admis que sur les adresses de bouclage.",
    },
  },
};
