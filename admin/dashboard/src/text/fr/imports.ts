import type { imports as English } from "../en/imports";

export const imports: typeof English = {
  open: "Importer",
  title: "Importer un fichier dans l’historique",
  noRules:
    "Un fichier s’importe pour une règle de données qui écrit dans l’historique. Ajoutez d’abord une telle règle.",
  rule: "Règle de données",
  ruleHint: "Sa rétention doit remonter au plus ancien point du fichier.",
  file: "Fichier",
  fileHint: "CSV, JSON, Parquet ou line protocol, même compressé avec gzip",
  timeZoneHint: "Pour les heures sans décalage. Par défaut : le fuseau du fichier, de la règle ou de ce navigateur.",
  timeColumn: "Colonne de temps",
  timeColumnHint: "Une colonne, ou deux comme Date+Heure. Par défaut : détectée.",
  tagColumns: "Tags",
  tagColumnsHint: "Séparés par des virgules : une colonne, room=COLONNE, ou room:hall pour toutes les lignes",
  textColumns: "Colonnes de texte",
  textColumnsHint: "Colonnes conservées telles quelles, séparées par des virgules",
  replace: "Remplacer les valeurs enregistrées",
  replaceHint: "Sinon, une valeur qui diffère de celle de la même série à la même heure est enregistrée à côté.",
  update: "Actualiser l’aperçu",
  start: "Importer les points",
  checking: "Envoi et vérification du fichier…",
  progress: (done, all) => `Environ ${done} points sur ${all} sont écrits.`,
  firstPoints: "Premiers points du fichier",
  replaces: (count) =>
    `L’import écrase les valeurs enregistrées de même série, champ et heure. Points concernés\u00a0: jusqu’à ${count}.`,
  replacesSummaries: (count) =>
    `Points à des heures dont il ne reste que des résumés de 15 minutes\u00a0: ${count}. Ils remplacent ces résumés en entier, avec toutes les valeurs qu’ils contenaient.`,
  found: (count) => `Points dans le fichier : ${count}. Rien n’a encore été importé.`,
  done: (count) => `L’import est terminé. Points dans le fichier : ${count}.`,
  expired: (count) => `Omis, car plus anciens que la rétention : ${count}`,
  summarized: (count) => `Conservés seulement en résumés de 15 minutes : ${count}`,
  skipped: (count) => `Ignorés, car l’historique n’a qu’un résumé pour leur période : ${count}`,
  rejected: (count) => `Rejetés à une limite de l’historique : ${count}`,
};
