import type { Text } from "..";

export const boards: Text["boards"] = {
  board: "Tableau",
  firstBoard: "Maison",
  boardHint: "Un nouveau nom crée un nouveau tableau.",
  noBoards: "Pas encore de tableau",
  howToAdd:
    "Cliquez sur « Créer un tableau » sur la page Appareils, ou ajoutez une valeur ou un graphique depuis sa page.",
  addToBoard: "Ajouter à un tableau",
  added: (board: string): string => `Ajouté à ${board}.`,
  title: "Titre",
  unit: "Unité",
  showAs: "Afficher comme",
  kinds: {
    value: "Dernière valeur",
    chart: "Graphique",
  },
  thresholds: "Lignes de seuil",
  thresholdsHint: "Par exemple -24; -12",
  band: "Bande du minimum au maximum",
  editTile: "Modifier la tuile",
  removeTile: "Retirer la tuile",
  removeBoard: "Supprimer le tableau",
  removeBoardText: "Son lien prend fin. L’historique reste.",
  startPage: "Page d’accueil",
  link: "Lien en lecture seule",
  linkAbout: "Avec un lien, une tablette affiche ce tableau sans compte. Vous ne voyez le lien qu’une fois.",
  makeLink: "Créer un lien en lecture seule",
  endLink: "Révoquer le lien",
  linkEnded: "Ce lien est inconnu ou révoqué.",
  makeBoard: "Créer un tableau",
  makeBoardText:
    "Le tableau reçoit les commandes et les valeurs principales des appareils listés, pièce par pièce. Ses tuiles actuelles restent.",
  lacksHistory: "Certaines valeurs n’ont pas d’historique. D’ici là, seuls les opérateurs les voient, et pas un lien.",
  boardFull: "Un tableau a 200 tuiles au plus : il manque donc des appareils.",
  move: "Déplacer : glissez ou utilisez les flèches",
  size: "Taille",
  sizes: {
    small: "Petite",
    medium: "Moyenne",
    wide: "Large",
    large: "Grande",
  },
  staleAfter: "Marquer comme ancienne après",
  qrCode: "Code QR du lien",
  localLink:
    "Ce lien ne fonctionne que sur cette machine. Pour une tablette, ouvrez Relais par son adresse réseau, et créez-y le lien.",
};
