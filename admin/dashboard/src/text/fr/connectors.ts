import type { connectors as English } from "../en/connectors";

export const connectors: typeof English = {
  connected: "Connexion établie",
  connecting: "Connexion en cours",
  received: "Reçus",
  backlogSize: "Volume en attente",
  problem: "Problème actuel",
  once: "Une clé ne peut figurer qu’une fois. Si le fichier contient déjà l’une de ces sections, ajoutez-y les nouvelles lignes.",
  addTo: (section: string) => `Ajoutez des lignes comme celles-ci à la section ${section} du fichier de configuration :`,
  skip: "Ignorer le message bloqué",
  skipText: "Relais essaie d’envoyer le message une dernière fois. En cas d’échec, il le met de côté et passe au suivant.",
  skipVerb: "Ignorer",
  showFailures: "Afficher les derniers échecs",
  hideFailures: "Masquer les derniers échecs",
  noFailures: "Aucun message en échec n’a été enregistré depuis le dernier démarrage.",
  bridges: {
    about: "Les connexions vers Mosquitto et d’autres brokers MQTT",
    none: "Il n’y a pas encore de pont",
    another: "Ajouter un autre pont",
    howTo:
      "Un pont partage des topics avec un autre broker, dans un sens ou dans les deux. Ajoutez des lignes comme celles-ci au fichier de configuration :",
  },
  plugins: {
    about:
      "Des fichiers JAR qui ajoutent des sources d’authentification, des politiques, des intercepteurs, des destinations ou des sources",
    none: "Il n’y a pas encore de plugin",
    howTo: "Placez le jar d’un plugin dans un dossier, indiquez ce dossier dans le fichier de configuration, puis redémarrez le nœud :",
    version: "Version",
    offers: "Fournit",
    failures: "Échecs",
    timeouts: "Délais dépassés",
    failing: "En échec",
    inUse: "Utilisé",
    notConfigured: "Non configuré",
    builtIn: (names) => `Intégrés : ${names}`,
  },
  sources: {
    about: "Les messages que Relais consomme depuis Kafka, RabbitMQ et Redis",
    none: "Il n’y a pas encore de source",
    another: "Ajouter une autre source",
    howTo:
      "Une source lit un topic Kafka, une file RabbitMQ ou un flux Redis, et publie des messages MQTT. Ajoutez des lignes comme celles-ci au fichier de configuration :",
  },
  sinkKeys: {
    database: "Base de données",
    org: "Organisation",
    bucket: "Bucket",
    "retention-policy": "Politique de rétention",
    measurement: "Mesure",
    separator: "Séparateur",
    schema: "Schéma",
    topic: "Topic",
    partition: "Partition",
    exchange: "Exchange",
    queue: "File",
    stream: "Flux",
    key: "Clé",
    "max-length": "Longueur maximale",
    "batch-points": "Taille des lots",
    "batch-time": "Intervalle des lots",
    timeout: "Délai d’attente",
    ca: "Fichier du certificat de l’AC",
  },
  sinkHints: {
    "max-length":
      "Facultatif. Redis garde environ ce nombre d’entrées. Sans limite, le flux grandit jusqu’à ce qu’un consommateur le tronque.",
    key: "Facultatif. Peut contenir les niveaux nommés de la règle, comme {site}. Par défaut : le topic MQTT.",
    exchange: "Facultatif. Par défaut : amq.topic.",
    queue: "Facultatif. Publie directement dans cette file, sans exchange ni clé de routage.",
  },
  influx: {
    version: "Version d’InfluxDB",
    selectVersion: "Choisissez une version…",
    versions: { 1: "1.x", 2: "2.x ou InfluxDB Cloud", 3: "3.x (Core ou Enterprise)" },
    hints: {
      1: {
        database: "Relais crée la base si elle n’existe pas et que l’utilisateur en a le droit.",
        username: "Laissez vide si l’authentification est désactivée.",
      },
      2: {
        url: "Pour InfluxDB Cloud, saisissez l’URL HTTPS de votre région.",
        org: "L’organisation à laquelle appartient le bucket.",
        bucket: "Le bucket doit déjà exister.",
      },
      3: { database: "InfluxDB crée la base à la première écriture." },
    },
  },
};
