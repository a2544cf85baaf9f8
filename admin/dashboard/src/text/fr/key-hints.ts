const SERVER = {
  username: "Utilisateur sur le serveur.",
  ca: "Fichier PEM des autorités de certification (AC) de confiance, à la place de celles du JDK.",
  timeout: "Délai d’attente de la réponse, de 100 ms à 5 minutes.",
};

const SINK = {
  ...SERVER,
  "batch-points": "Points par lot, de 1 à 100000.",
  "batch-time": "Durée d’attente d’autres points avant l’envoi d’un lot, jusqu’à 1 minute.",
};

const HTTP = {
  ...SINK,
  url: "Adresse du serveur : https, ou http sur cette machine.",
  username: "Utilisateur pour l’authentification HTTP Basic, ou d’InfluxDB 1.",
  headers: "En-têtes de chaque requête. Ils peuvent contenir des secrets.",
};

/** The descriptions of configuration keys, by form. The English ones come from the node. */
export const keyHints = {
  queues: {
    share: "Permet aussi de consommer la file en s’abonnant à $share/NAME/FILTER, par exemple avec Node-RED.",
  },
  bridges: {
    ...SERVER,
    protocol: "Version de MQTT : 5.0, 3.1.1 ou 3.1. Si le broker distant refuse 5.0, Relais utilise 3.1.1.",
    "client-id": "ID client sur le broker distant. À défaut, Relais en choisit un et le garde.",
    "clean-session":
      "Si cette option est activée, le broker distant ne conserve aucun message quand le pont est déconnecté.",
    "try-private": "En MQTT 3, annonce un pont au broker distant pour qu’il ne renvoie pas les messages. Relais s’en passe en cas de refus.",
    "keep-alive": "Intervalle de keep alive, de 5 à 65535 secondes.",
    "max-inflight": "Messages non acquittés dans chaque sens, de 1 à 1024. Par défaut 20, mais sans `rate`, un broker MQTT 5 en reçoit autant qu’il en accepte. En MQTT 3, Mosquitto écarte sans prévenir les messages de QoS 2 au-delà de son max_inflight_messages.",
    "packet-bytes":
      "Taille maximale des paquets acceptés par le broker distant. Relais rejette les paquets plus grands. En MQTT 5, le broker peut l’annoncer lui-même.",
    "state-topic": "Topic du broker distant qui retient 1 tant que le pont est connecté, et 0 sinon.",
    "outgoing-retain": "Si cette option est désactivée, les messages sortants n’ont jamais l’indicateur retain.",
    rate: "Messages sortants par seconde, jusqu’à 1000000. 0 : sans limite.",
    alpn: "Protocole annoncé dans la négociation TLS de mqtts, comme x-amzn-mqtt-ca.",
    "check-host-name":
      "Si cette option est désactivée, Relais accepte tout certificat d’une autorité de certification de confiance, même celui d’un autre hôte.",
  },
  webhooks: {
    ...HTTP,
    tenant: "Limite le webhook aux clients et aux messages de ce locataire. Les filtres et les requêtes utilisent alors ses propres noms, sans le point de montage.",
    "batch-events": "Événements par requête, de 1 à 10000.",
    "batch-time": "Durée d’attente d’autres événements avant l’envoi d’un lot, jusqu’à 1 minute.",
    "queue-events": "Événements en mémoire, de 1 à 1000000, jusqu’à 64 Mio. Les messages QoS 1 et 2 ne comptent pas.",
    timeout: "Délai d’attente de la réponse, de 10 ms à 1 minute.",
    attempts: "Tentatives d’envoi d’un lot avant de mettre ses événements de côté, jusqu’à 100. 0 : jusqu’à la réussite.",
    "retry-wait": "Délai avant la deuxième tentative, de 1 ms à 1 minute. Il double à chaque tentative, jusqu’à une minute.",
  },
  listeners: {
    "allow-local-anonymous": "Accepte les clients locaux sans nom d’utilisateur, même si les autres en ont besoin. Sans effet avec proxy-protocol. --lan l’active.",
    path: "Chemin de l’URL, pour les transports WebSocket. Par défaut : /mqtt.",
    "max-connections": "Connexions simultanées. Relais ferme aussitôt les suivantes.",
    "connection-rate": "Nouvelles connexions par seconde. Relais ferme aussitôt les suivantes. 0 : sans limite.",
    "payload-bytes": "Taille maximale du contenu sur ce port. 0 : utilise limits.payload-bytes.",
    "connect-timeout": "Délai total pour l’en-tête PROXY, WebSocket et CONNECT. Avec TLS, il se termine au ClientHello.",
    "proxy-protocol": "Attend un en-tête du protocole PROXY (version 1 ou 2) au début de chaque connexion.",
    "trusted-proxies": "Adresses ou réseaux des proxys dont Relais accepte les en-têtes PROXY et X-Forwarded-For. Avec proxy-protocol, il ferme toute autre connexion, et se fie à la boucle locale si la liste est vide.",
    "allowed-origins": "Sites qui peuvent se connecter depuis un navigateur, comme https://example.com. Le port lui-même, le tableau de bord et la boucle locale sont toujours admis. * admet tous les sites.",
    acknowledge: "Niveau d’acquittement sur ce port. Par défaut : mqtt.acknowledge.",
    "any-path": "Accepte les clients WebSocket sur tout chemin d’URL.",
    "socket-domain": "N’écoute que sur cette version d’IP.",
    "bind-interface": "N’écoute que sur cette interface réseau, comme wg0. Nécessite Linux.",
    "user-sources": "Sources d’utilisateurs valables sur ce port : all, ou users et des noms de sections de authentication, comme jwt. Avec [], il ignore noms d’utilisateur et mots de passe.",
    "allow-remote-anonymous": "Indique si l’accès sans nom d’utilisateur vaut aussi pour les clients non locaux.",
    "handshake-timeout": "Délai entre la réponse au ClientHello de TLS et CONNECT.",
    "proxy-tls": "Ce que l’en-tête PROXY doit indiquer sur TLS.",
    "tenants-only": "Refuse les clients qui n’appartiennent à aucun locataire.",
    "use-username-as-client-id": "Remplace l’ID client par le nom d’utilisateur, et refuse les clients qui n’en ont pas.",
    "only-when-ready": "Dans un cluster, ferme le port tant que le nœud est drainé ou n’est pas prêt, pour qu’un répartiteur de charge essaie aussitôt un autre nœud.",
    "tls-record-bytes": "Avec TLS, Relais regroupe les paquets dans des enregistrements de cette taille au plus, de 256 à 16KiB. Les modems cellulaires ont besoin de la valeur par défaut.",
    "tls.ca":
      "Fichier des autorités de certification (AC) des certificats clients. Relais y cherche aussi ses propres certificats intermédiaires.",
    "tls.ca-directory": "Répertoire de certificats d’AC supplémentaires, préparé par openssl rehash.",
    "tls.client-certificate": "Indique si les clients ont besoin d’un certificat.",
    "tls.versions": "Versions de TLS : 1.2, 1.3.",
    "tls.ciphers": "Suites de chiffrement, par leur nom OpenSSL ou IANA. Une version de TLS sans suite nommée propose toutes celles à confidentialité persistante.",
    "tls.username-from": "Partie du certificat client qui devient le nom d’utilisateur : aucune, le nom commun, le premier nom alternatif de type DNS, URI ou e-mail, ou le sujet entier. Parmi plusieurs noms communs, cn prend le dernier et first-cn le premier.",
    "tls.crl": "Listes de certificats révoqués (CRL), en fichiers PEM ou DER. S’il y en a, chaque AC d’un certificat client doit avoir une liste à jour qui ne le contient pas.",
  },
  "sinks.http": HTTP,
  "sinks.influxdb": {
    ...HTTP,
    "retention-policy": "Par défaut : la politique de rétention de la base.",
    measurement: "Nom de la mesure. {rule} représente le nom de la règle.",
    separator: "Remplace tout sauf lettres, chiffres et _ dans les noms des étiquettes et des champs, comme l’exige QuestDB. Par défaut, les noms restent tels quels.",
  },
  "sinks.kafka": {
    ...SINK,
    url: "Adresse du serveur : kafka://HÔTE:PORT, ou kafkas:// pour TLS.",
    topic: "Topic dans Kafka.",
    partition: "Ce qui détermine la partition, comme {site}. Un nombre désigne la partition. À défaut, la clé décide.",
    sasl: "Comment Kafka vérifie le mot de passe.",
  },
  "sinks.rabbitmq": {
    ...SINK,
    url: "Adresse du serveur : amqp://HÔTE:PORT, ou amqps:// pour TLS.",
    dot: "Ce qui remplace un point du topic dans la clé de routage, comme %2E. À défaut, le niveau v1.2 fait deux mots.",
  },
  "sinks.redis": {
    ...SINK,
    url: "Adresse du serveur : redis://HÔTE:PORT, ou rediss:// pour TLS.",
    stream: "Flux dans Redis. Il peut contenir les niveaux nommés de la règle, {topic}, {client} et {rule}.",
  },
  "sinks.mysql": {
    ...SINK,
    url: "Adresse du serveur : mysql://HÔTE:PORT.",
    database: "Base de données des tables.",
  },
  "sinks.postgresql": {
    ...SINK,
    url: "Adresse du serveur : postgresql://HÔTE:PORT.",
    database: "Base de données.",
    schema: "Schéma des tables.",
  },
};
