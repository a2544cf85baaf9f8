import type { nodes as English } from "../en/nodes";

export const nodes: typeof English = {
  cluster: "Cluster",
  show: "Voir les nœuds",
  ready: (ready, all) => `Nœuds prêts : ${ready} sur ${all}.`,
  added: "Les chiffres portent sur tout le cluster.",
  busiest: "Nœud le plus chargé",
  single: "Ce nœud ne fait pas partie d’un cluster.",
  own: "sert cette page",
  role: "Rôle",
  clients: "Clients",
  received: "Reçus",
  sent: "Envoyés",
  lag: "Retard",
  replication: "Réplication",
  leaderChanges: "Changements de leader",
  version: "Version",
  uptime: "Actif depuis",
  gone: "Ce nœud est injoignable. Démarrez-le ou vérifiez le réseau. Il rattrapera son retard automatiquement.",
  meanings: "Glossaire",
  roleMeans:
    "Le leader ordonne toutes les modifications, et les followers les appliquent. Les clients peuvent se connecter à n’importe quel nœud.",
  lagMeans:
    "Changements que le nœud n’a pas encore appliqués. Si ce nombre ne cesse de croître, le nœud est trop lent.",
  replicationMeans:
    "Temps nécessaire au cluster pour valider une modification (99e centile sur les 10 dernières secondes).",
  leaderChangesMeans:
    "Comptés depuis le démarrage du nœud. Des changements fréquents signalent un mauvais réseau ou un nœud surchargé.",
  tryTitle: "Essayer un cluster",
  tryText:
    "Un cluster de trois nœuds continue de fonctionner si un nœud tombe en panne. Cette commande démarre trois nœuds sur votre machine :",
  unreachable: (node) => `Le nœud ${node} est injoignable`,
  missing: (count, nodes) =>
    `${count === 1 ? `Le nœud ${nodes} est injoignable` : `Les nœuds ${nodes} sont injoignables`}. Les listes et les chiffres peuvent être incomplets.`,
  noMajority: (node) => `Le nœud ${node} n’a pas de quorum : il ne peut pas joindre la majorité des nœuds.`,
  noLog: (node) => `Le nœud ${node} ne peut pas utiliser le journal du cluster.`,
  noLogMeans: "Il refuse les nouveaux clients et les changements, et n’acquitte aucun message à conserver.",
  startLog: (log) => `Vérifiez le serveur du journal (${log}) et le réseau. L’alarme donne les détails.`,
  noMajorityMeans:
    "Il refuse les nouveaux clients et les modifications, et n’acquitte aucun message à enregistrer. Les messages enregistrés sont en sécurité.",
  startThem: (nodes) =>
    `Démarrez les nœuds hors service (${nodes}) ou rétablissez le réseau. Le cluster repartira ensuite automatiquement.`,
  electing:
    "Élection du leader en cours. Si elle dure plus de quelques secondes, vérifiez que les nœuds peuvent se joindre sur les deux ports du cluster.",
  late: (nodes) => `Il peut manquer des données de ${nodes}.`,
  heap: (used, all) => `Heap : ${used} utilisés sur ${all}`,
  disk: "Disque",
  free: (free, all) => `${free} libres sur ${all}`,
  drain: "Drainer",
  drainText:
    "Le nœud transfère ses clients aux autres nœuds et n’accepte plus de connexions avant sa remise en service ou son redémarrage.",
  resume: "Remettre en service",
  transfer: "Promouvoir leader",
  removeText: "Le nœud est définitivement retiré du cluster. S’il est démarré, il déconnecte ses clients et s’arrête.",
  removed: "Ce nœud a quitté le cluster. Continuez sur le tableau de bord d’un autre nœud.",
  removeOwn: "Ce nœud sert la page actuelle : vous devrez ouvrir le tableau de bord sur un autre nœud.",
  add: "Ajouter un nœud",
  addressHint:
    "L’adresse à laquelle les autres nœuds joignent le nouveau nœud. Laissez vide si vous utilisez cluster.discovery.",
  voting: "Membre votant (compte pour le quorum)",
  startNew:
    "Le nœud peut rejoindre le cluster. Configurez-le comme les autres, mais avec ces paramètres, et démarrez-le avec un répertoire de données vide :",
  rebalance: {
    begin: "Rééquilibrer",
    about: "Le rééquilibrage déplace des clients vers un nœud qui en a trop peu, par exemple après un redémarrage.",
    beginText: "100 clients par seconde sont déconnectés, puis se reconnectent. Les sessions persistantes ne perdent aucun message de QoS 1 ou 2.",
    stop: "Arrêter le rééquilibrage",
    stopText: "Les autres clients restent sur leur nœud actuel.",
    running: (sent: number) => `Rééquilibrage en cours. Clients déplacés : ${sent}.`,
    done: (sent: number) => `Le dernier rééquilibrage est terminé. Clients déplacés : ${sent}.`,
    ended: (why: string) => `Le dernier rééquilibrage a été interrompu : ${why}.`,
  },
  upgradePending:
    "Tous les nœuds exécutent la nouvelle version. Certaines fonctions restent indisponibles tant que la mise à niveau n’est pas finalisée.",
  finalize: "Finaliser la mise à niveau",
  finalizeText: "Les versions antérieures ne pourront plus tourner dans ce cluster. C’est irréversible.",
  history: "Historique",
  warns: "Le nœud signale un avertissement.",
  historyStates: {
    complete: "complet",
    checking: "vérification",
    copying: "copie",
    stalled: "bloqué",
    partial: "partiel",
    damaged: "endommagé",
  },
  states: {
    ready: "prêt",
    starting: "démarrage",
    "no-quorum": "sans quorum",
    draining: "drainage",
    gone: "hors service",
  },
  roles: { single: "autonome", leader: "leader", follower: "follower", learner: "learner" },
  noLeader: "Aucun leader",
  upToDate: "à jour",
  behind: (changes) => `retard : ${changes}`,
  twoNodes: "Un cluster de deux nœuds ne tolère aucune panne.",
  twoNodesMeans:
    "Le quorum exige les deux nœuds : si l’un s’arrête, l’autre refuse les nouveaux clients et les modifications. Ajoutez un troisième nœud votant.",
};
