import type { learn as English } from "../en/learn";

export const learn: typeof English = {
  about: "Six leçons d’une demi-minute, avec de vrais clients sur ce broker.",
  list: "Leçons",
  next: "Leçon suivante",
  restart: "Recommencer",
  waiting: "En attente du broker…",
  step: (at: number, of: number) => `Étape ${at} sur ${of}`,
  footnote: (root: string) =>
    `Tous les topics des leçons commencent par ${root} : les autres clients ne sont pas affectés. À votre départ, la leçon supprime ses sessions et ses messages retenus.`,
  own: "Votre propre message",
  publish: "Publier",
  noWildcards: "Seuls les abonnements peuvent contenir + ou #.",
  roles: {
    sensor: "Capteur",
    phone: "Téléphone",
    display: "Écran",
  },
  sensorAbout: "Ce client envoie des messages.",
  broker: "Broker",
  knows: "état actuel",
  nobody: "Aucun client de cette leçon pour l’instant.",
  connected: "connecté",
  away: "déconnecté",
  persistent: "session persistante",
  subscribed: "Abonné à",
  willStored: "Testament déposé",
  queued: (count: number) => `Messages en attente : ${count}`,
  retained: "Message retenu",
  received: "Reçu :",
  nothingReceived: "Rien reçu pour l’instant.",
  empty: "(vide)",
  packets: "Paquets",
  packetsHint: "Choisissez un paquet pour voir ses octets.",
  noPackets: "Les clients et le broker échangent des paquets. Ils apparaîtront ici.",
  cut: (who: string) => `${who} : connexion coupée sans DISCONNECT`,
  lost: "perdu",
  refused: "refusé",
  resumed: "session reprise",
  secret: "Les octets sont masqués, car ils contiennent votre mot de passe.",
  meanings: {
    CONNECT: "« Bonjour »",
    CONNACK: "« Bienvenue »",
    SUBACK: "« Abonnement noté »",
    PUBACK: "« Bien reçu »",
    PUBREC: "« Bien reçu, ID de paquet noté »",
    PUBREL: "« Vous pouvez libérer l’ID de paquet »",
    PUBCOMP: "« Terminé »",
    DISCONNECT: "« Au revoir »",
  },
  lessons: {
    publish: {
      title: "Publier et s’abonner",
      intro:
        "Un capteur veut envoyer la température à votre téléphone. Avec MQTT, les appareils ne se parlent jamais directement. Ils se connectent à un broker, qui transmet les messages comme un bureau de poste. Relais est ce broker.",
      steps: {
        connect: {
          action: "Connecter les deux appareils",
          result:
            "Tous deux sont maintenant des clients du broker. Envoyer un message s’appelle publier. Chaque message a un topic qui indique son sujet, comme kitchen/temperature.",
        },
        unheard: {
          action: "Publier 20 degrés",
          result:
            "Le broker a reçu le message, mais pas le téléphone : il n’a pas encore demandé ce topic. Demander un topic s’appelle s’abonner.",
        },
        subscribe: {
          action: "Abonner le téléphone",
          result:
            "Le broker a enregistré l’abonnement. Il ne vaut que pour les nouveaux messages : le téléphone ne reçoit donc pas le précédent.",
        },
        heard: {
          action: "Publier 21 degrés",
          result:
            "Le téléphone a reçu 21, alors que le capteur ignore son existence. Vous pouvez maintenant publier votre propre message ci-dessous.",
        },
      },
      summary:
        "Les clients publient des messages sur des topics. Le broker transmet chaque message à tous les abonnés de son topic.",
    },
    wildcards: {
      title: "Jokers",
      intro:
        "Les topics ont des niveaux, comme des dossiers : kitchen/oven/temperature. Le téléphone veut la température de chaque lieu. Un écran veut tout savoir de la cuisine. Avec les jokers, un abonnement suffit à chacun.",
      steps: {
        connect: {
          action: "Connecter et abonner",
          result:
            "Le téléphone est abonné à +/temperature, où + remplace un niveau. L’écran est abonné à kitchen/#, où # remplace tous les niveaux restants. Qui recevra le prochain message ?",
        },
        both: {
          action: "Publier sur kitchen/temperature",
          result:
            "Les deux l’ont reçu. Le capteur a envoyé un seul message, et le broker en a fait une copie pour chacun. Qui recevra le suivant ?",
        },
        plus: {
          action: "Publier sur garden/temperature",
          result: "Seul le téléphone l’a reçu, car le topic ne commence pas par kitchen. Et le suivant ?",
        },
        hash: {
          action: "Publier sur kitchen/oven/temperature",
          result:
            "Seul l’écran l’a reçu : kitchen/oven compte deux niveaux, et + n’en remplace qu’un. Essayez vos propres topics ci-dessous.",
        },
      },
      summary: "Dans un abonnement, + remplace exactement un niveau, et # tous les niveaux restants.",
    },
    qos: {
      title: "QoS 0, 1 et 2",
      intro:
        "Les connexions se coupent parfois. La qualité de service (QoS) d’un message indique à quel point l’expéditeur insiste pour le livrer. Vous allez envoyer quatre messages, de A à D, et couper chaque fois une connexion au pire moment.",
      steps: {
        connect: {
          action: "Connecter et abonner",
          result:
            "Les deux clients ont demandé au broker de conserver leur session. Pour simuler chaque coupure, cette page ignore un paquet entrant, ferme la connexion et se reconnecte.",
        },
        lost: {
          action: "QoS 0 : envoyer A et couper le téléphone",
          result:
            "A est perdu. Les messages QoS 0 ne sont pas acquittés, donc jamais renvoyés. Cela convient à une valeur publiée toutes les quelques secondes.",
        },
        again: {
          action: "QoS 1 : envoyer B et couper le téléphone",
          result:
            "B est arrivé malgré la coupure. Le téléphone ne l’avait pas acquitté par PUBACK, donc le broker l’a renvoyé avec l’indicateur DUP. Et si seul l’acquittement se perd ?",
        },
        twice: {
          action: "QoS 1 : envoyer C et couper le capteur",
          result:
            "C est arrivé deux fois. Le capteur n’a pas reçu l’acquittement et a renvoyé C. Le broker a traité la copie comme un nouveau message.",
        },
        once: {
          action: "QoS 2 : envoyer D et couper le capteur",
          result:
            "Le capteur a envoyé D deux fois, mais D n’est arrivé qu’une fois : le broker a reconnu son ID de paquet. La QoS vaut pour chaque trajet séparément. Le téléphone, abonné en QoS 1, l’a reçu en QoS 1.",
        },
      },
      summary:
        "La QoS 0 livre au plus une fois, la QoS 1 au moins une fois, la QoS 2 exactement une fois. Chaque niveau demande plus de paquets.",
    },
    retained: {
      title: "Messages retenus",
      intro:
        "Un capteur publie une fois par heure. En ouvrant l’application du téléphone, vous ne voulez pas attendre autant. Le capteur demande donc au broker de retenir son dernier message.",
      steps: {
        keep: {
          action: "Publier 20 et le retenir",
          result:
            "Le téléphone n’est pas encore abonné, mais le broker conserve le message grâce à l’indicateur RETAIN.",
        },
        replace: {
          action: "Publier 21 et le retenir",
          result: "21 a remplacé 20. Le broker ne retient qu’un message par topic.",
        },
        late: {
          action: "Abonner le téléphone",
          result:
            "Le téléphone a aussitôt reçu 21, sans nouvel envoi du capteur. Le message reste là pour le prochain abonné.",
        },
        clear: {
          action: "Retenir un message vide",
          result: "Le broker a supprimé la valeur. Publier un message retenu vide est la façon de vider un topic.",
        },
      },
      summary: "Le broker garde le dernier message retenu de chaque topic et le remet à tout nouvel abonné.",
    },
    will: {
      title: "Testament",
      intro:
        "Un capteur privé de courant ne peut prévenir personne. Comment votre téléphone le saura-t-il ? Le capteur confie à l’avance un message au broker : « Si je disparais, envoyez ceci pour moi. » C’est son testament (last will).",
      steps: {
        watch: {
          action: "Suivre le capteur sur le téléphone",
          result: "Le téléphone est abonné à sensor/status. Le broker lui transmettra chaque message de ce topic.",
        },
        connect: {
          action: "Connecter le capteur avec un testament",
          result:
            "En se connectant, le capteur a confié son testament au broker : « offline ». Puis il a publié « online ». Le téléphone n’a reçu que « online », car le broker garde le testament.",
        },
        plug: {
          action: "Débrancher la prise",
          result:
            "Le capteur n’a rien envoyé, mais le téléphone a reçu « offline ». Le broker a vu la coupure et a publié le testament. Après une vraie panne de courant, c’est plus long : le broker doit attendre l’expiration du keep alive.",
        },
        back: {
          action: "Rebrancher la prise",
          result:
            "Le capteur s’est reconnecté et a déposé un nouveau testament. Que se passe-t-il s’il se déconnecte proprement ?",
        },
        goodbye: {
          action: "Déconnecter proprement",
          result:
            "Cette fois, pas de « offline ». Le capteur a envoyé DISCONNECT, donc le broker a supprimé le testament. Un appareil qui se déconnecte volontairement peut d’abord publier « offline » lui-même.",
        },
      },
      summary:
        "Un testament est un message qu’un appareil confie au broker en se connectant. Le broker le publie en cas de déconnexion inattendue.",
    },
    sessions: {
      title: "Sessions persistantes",
      intro:
        "Un capteur compte les visiteurs à la porte. Vous ne voulez en manquer aucun quand votre téléphone est éteint. Celui-ci demande donc au broker de se souvenir de lui : c’est une session persistante.",
      steps: {
        connect: {
          action: "Connecter et abonner",
          result:
            "Le téléphone s’est abonné en QoS 1. Il a demandé au broker de garder sa session 30 minutes après son départ.",
        },
        away: {
          action: "Éteindre le téléphone",
          result: "Le téléphone est hors ligne, mais le broker conserve son abonnement.",
        },
        three: {
          action: "Publier trois messages",
          result: "Les trois messages attendent dans le broker, dans une file réservée au téléphone.",
        },
        back: {
          action: "Rallumer le téléphone",
          result:
            "Le broker a reconnu le téléphone à son ID client et a livré les trois messages dans l’ordre. Le téléphone n’a pas eu à se réabonner.",
        },
      },
      summary:
        "Quand un client est hors ligne, sa session persistante conserve ses abonnements et met en file ses messages QoS 1 et 2.",
    },
  },
};
