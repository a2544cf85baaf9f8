import type { start as English } from "../en/start";

export const start: typeof English = {
  title: "Premiers pas",
  dismissFirstSteps: "Masquer les premiers pas",
  showFirstSteps: "Afficher les premiers pas",
  noDevice: "Pas d’appareil sous la main ?",
  learnText: "Vous découvrez MQTT ? Essayez-le ici en six courtes leçons, sans rien installer.",
  connectText: "Obtenez l’adresse du broker et des exemples prêts à l’emploi pour votre appareil ou programme.",
  tryText: "Publiez et abonnez-vous librement avec un client dans votre navigateur.",
  tryHere: "Essayer ici",
  sampleText:
    "Animez le tableau de bord avec huit appareils fictifs. Ils s’arrêtent si vous les retirez, ou si vous fermez ou rechargez cet onglet.",
  sampleStart: "Lancer la maison d’exemple",
  sampleRuns: "La maison d’exemple tourne dans cet onglet. Ses appareils sont simulés.",
  sampleClients: "Clients",
  sampleTopics: "Topics",
  sampleRemove: "Retirer l’exemple",
  sampleStopped: "La maison d’exemple s’est arrêtée. La page « Connecter un appareil » en donne la raison.",
  obstacles: {
    noListener:
      "Un navigateur a besoin d’un port WebSocket pour utiliser MQTT, et ce nœud n’en a pas. Un administrateur peut ajouter cette entrée à « listeners » dans la configuration. Rechargez ensuite cette page.",
    needsTls:
      "Cette page utilise HTTPS : le navigateur exige donc un port avec le transport secure-websocket. Demandez à un administrateur d’en ajouter un.",
    loopback:
      "Le port WebSocket n’accepte que la machine du broker. Ouvrez-y le tableau de bord sur 127.0.0.1, ou relancez le broker avec « relais start --lan ».",
    unreachable:
      "Le navigateur n’atteint pas l’adresse ci-dessous. Vérifiez que votre pare-feu, conteneur ou tunnel laisse passer son port. Avec wss, le navigateur doit aussi reconnaître le certificat.",
    login:
      "Le broker a refusé le client. Saisissez un utilisateur MQTT autorisé à se connecter avec tout identifiant client. Ce n’est pas votre compte du tableau de bord. Au besoin, demandez-en un au responsable du broker.",
    rule: "Les règles d’accès ne le permettent pas. Elles valent pour cette page comme pour tout appareil.",
    refused:
      "Le broker a refusé un client de cette page. Si cela se reproduit, transmettez la raison ci-dessous à son responsable.",
    closed: "La connexion au broker s’est interrompue de façon inattendue.",
    silent:
      "Un paquet attendu n’est pas arrivé. Le message a pu expirer pendant une longue pause, ou une règle bloque ou réécrit son topic.",
  },
  relayFailed:
    "La connexion par le port du tableau de bord a échoué aussi. Un proxy inverse doit transmettre les en-têtes Upgrade, Connection et Host.",
  relayNeedsOperator: "Avec le rôle opérateur, cette page peut passer par le port du tableau de bord.",
  ruleNeeded: (filter: string) =>
    `Saisissez un utilisateur autorisé à publier et à s’abonner sur ${filter}, ou demandez une règle qui le permet.`,
  url: "Adresse WebSocket",
  urlHint: "Derrière un proxy, changez le port ou le chemin. L’hôte doit être celui de cette page.",
  username: "Utilisateur MQTT",
  password: "Mot de passe MQTT",
  noTcp:
    "La plupart des appareils exigent un port TCP ou TLS, et ce broker n’en a pas. La page « Ports d’écoute » montre comment en ajouter un.",
  loopback:
    "Seuls les programmes de la machine du broker peuvent se connecter ici. Pour d’autres appareils, relancez le broker avec « relais start --lan ». Si votre configuration définit les ports d’écoute, liez-en plutôt un à 0.0.0.0.",
  notForBoards:
    "Cet appareil ne peut pas joindre une adresse locale. L’exemple apparaîtra quand le broker aura une adresse sur votre réseau.",
  listener: "Port d’écoute",
  host: "Hôte du broker",
  hostHint: "Si le broker tourne dans un conteneur, saisissez l’adresse de la machine.",
  otherHosts: (hosts: string) => `Autres adresses : ${hosts}`,
  needsUser:
    "L’appareil a besoin d’un utilisateur MQTT, distinct de votre compte du tableau de bord. Remplacez USER par son nom et PASSWORD par son mot de passe.",
  needsCertificate:
    "Activez TLS sur l’appareil. Il doit reconnaître l’autorité de certification (CA) qui a signé le certificat du broker (ca.crt), et l’hôte doit figurer dans ce certificat. Pour Let’s Encrypt, utilisez comme ca.crt les certificats racines de votre système, comme /etc/ssl/certs/ca-certificates.crt.",
  kinds: "Appareils et programmes",
  recipes: {
    mosquitto:
      "Installez le paquet mosquitto-clients. Lancez la première ligne dans un terminal et la seconde dans un autre.",
    python:
      "Lancez d’abord « pip install paho-mqtt ». Ce programme publie une valeur, puis affiche les messages publiés par d’autres.",
    esp32:
      "Dans l’IDE Arduino, installez la bibliothèque PubSubClient. Indiquez le nom et le mot de passe de votre Wi-Fi, puis téléversez le croquis.",
    tasmota: "Collez la ligne dans la console de la page web de l’appareil. Il redémarre et publie sous tele/.",
    homeAssistant:
      "Ouvrez Paramètres → Appareils et services → Ajouter une intégration → MQTT, et choisissez la saisie manuelle si elle est proposée. Saisissez ce broker et ce port, et votre utilisateur MQTT si nécessaire.",
    nodeRed:
      "Choisissez Importer dans le menu, collez ce flux et cliquez sur Déployer. S’il faut un utilisateur, saisissez-le dans l’onglet Sécurité du serveur « Relais ».",
  },
  addUser: "Ajouter un utilisateur",
  seeClients: "Voir qui est connecté",
  seeTopics: "Voir les messages",
  reach: "Accessible",
  reachLocal: "seulement depuis la machine du broker",
  reachAll: "sur toutes les interfaces réseau",
  reachOne: "à cette adresse",
  certificateFor: "Certificat pour",
  certificateIssuer: "Émis par",
  certificateEnd: "Valable jusqu’au",
};
