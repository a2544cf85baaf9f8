import type { Text } from "..";

export const boards: Text["boards"] = {
  board: "Tableau",
  firstBoard: "Maison",
  boardHint: "Saisissez un nouveau nom pour créer un tableau.",
  noBoards: "Pas encore de tableau",
  howToAdd:
    "Cliquez sur « Créer un tableau » sur la page Appareils, ou ajoutez une valeur ou un graphique depuis sa page.",
  addToBoard: "Ajouter à un tableau",
  added: (board: string): string => `Ajouté à ${board}.`,
  title: "Titre",
  unitOfDevice: "Utilisée seulement si l’appareil n’annonce aucune unité",
  unit: "Unité",
  showAs: "Afficher comme",
  kinds: {
    value: "Dernière valeur",
    chart: "Graphique",
  },
  thresholds: "Lignes de seuil",
  thresholdsHint: "Par exemple -24; -12",
  band: "Bande du minimum au maximum",
  addTile: "Ajouter une tuile",
  removeCard: "Retirer la carte",
  noTiles: "Ce tableau n’a pas encore de tuile.",
  search: "Rechercher",
  nothingFound: "Aucun résultat.",
  sources: { devices: "Appareils", series: "Séries enregistrées" },
  editTile: "Modifier la tuile",
  removeTile: "Retirer la tuile",
  undoRemoval: "Annuler le retrait",
  removeBoard: "Supprimer le tableau",
  removeBoardText: (tiles) =>
    `Nombre de tuiles supprimées\u00a0: ${tiles}. Si le tableau a un lien en lecture seule, il est révoqué. L’historique est conservé.`,
  startPage: "Page d’accueil",
  link: "Lien en lecture seule",
  linkAbout: "Avec un lien, une tablette affiche ce tableau sans compte. Vous ne voyez le lien qu’une fois.",
  makeLink: "Créer un lien en lecture seule",
  endLink: "Révoquer le lien",
  endLinkText: "Les écrans qui utilisent ce lien n’affichent plus le tableau. Un nouveau lien a une autre adresse.",
  linkEnded: "Ce lien est inconnu ou révoqué.",
  makeBoard: "Créer un tableau",
  makeBoardText:
    "Ajoute une carte par appareil listé, avec ses commandes et ses valeurs principales, pièce par pièce. Les tuiles existantes sont conservées.",
  inactiveLeftOut: (devices) => `Appareils inactifs qui sont omis\u00a0: ${devices}.`,
  lacksHistory:
    "Certaines valeurs ne sont pas enregistrées. Les lecteurs et les liens en lecture seule ne voient que les valeurs enregistrées.",
  boardFull: (tiles: string, devices: string): string =>
    `Un tableau contient ${tiles} tuiles au plus. Appareils qui ne tiennent pas : ${devices}. Recherchez d’abord une pièce ou un nom pour créer plusieurs tableaux.`,
  move: "Déplacer : glissez ou utilisez les flèches",
  size: "Taille",
  sizes: {
    compact: "Dans la carte de l’appareil",
    small: "Petite",
    medium: "Moyenne",
    wide: "Large",
    large: "Grande",
  },
  staleAfter: "Marquer comme périmée après",
  qrCode: "Code QR du lien",
  localLink:
    "Ce lien ne fonctionne que sur cette machine. Pour une tablette, ouvrez Relais par son adresse réseau, et créez-y le lien.",
};
