import type { connectors as English } from "../en/connectors";

export const connectors: typeof English = {
  connected: "Connexion établie",
  connecting: "Connexion en cours",
  received: "Reçus",
  once: "Une clé ne peut figurer qu’une fois. Si le fichier contient déjà l’une de ces sections, ajoutez-y les nouvelles lignes.",
  addTo: (section: string) => `Ajoutez des lignes comme celles-ci à la section ${section} du fichier de configuration :`,
  skip: "Ignorer le message en attente",
  skipText: "Relais essaie d’envoyer le message une dernière fois. En cas d’échec, il l’abandonne et passe au suivant.",
  skipVerb: "Ignorer",
  showFailures: "Afficher les derniers échecs",
  hideFailures: "Masquer les derniers échecs",
  noFailures: "Aucun message n’a été conservé depuis le dernier démarrage.",
  bridges: {
    about: "Les connexions vers Mosquitto et d’autres brokers MQTT",
    none: "Il n’y a pas encore de pont",
    another: "Ajouter un autre pont",
    howTo:
      "Un pont partage des topics avec un autre broker, dans un sens ou dans les deux. Ajoutez des lignes comme celles-ci au fichier de configuration :",
  },
  plugins: {
    about: "Des fichiers jar qui ajoutent des utilisateurs, des politiques, des intercepteurs, des destinations ou des sources",
    none: "Il n’y a pas encore de plugin",
    howTo: "Placez le jar d’un plugin dans un dossier, indiquez ce dossier dans le fichier de configuration, puis redémarrez le nœud :",
    version: "Version",
    offers: "Propose",
    failures: "Échecs",
    timeouts: "Sans réponse",
    failing: "En échec",
    inUse: "Utilisé",
    notConfigured: "Non configuré",
    builtIn: (names) => `Intégrés : ${names}`,
  },
  sources: {
    about: "Ce que Relais lit dans Kafka, RabbitMQ et Redis",
    none: "Il n’y a pas encore de source",
    another: "Ajouter une autre source",
    howTo:
      "Une source lit un topic Kafka, une file RabbitMQ ou un flux Redis, et publie des messages MQTT. Ajoutez des lignes comme celles-ci au fichier de configuration :",
  },
};
