import type { declared as English } from "../en/declared";

export const declared: typeof English = {
  badge: "Déclaré",
  unknownBadge: "Déclaré ?",
  warning: "Déclaré dans des fichiers. Le prochain « relais ctl apply » annulera les modifications faites ici.",
  warningForSeveral:
    "Cette opération concerne des entrées déclarées dans des fichiers. Le prochain « relais ctl apply » annulera les modifications de ces entrées.",
  checkFailed: "Impossible de vérifier si cette entrée est déclarée dans des fichiers.",
};
