/** Entries that `relais ctl apply` manages. */
export const declared = {
  badge: "Declared",
  unknownBadge: "Declared?",
  warning: "Declared in files. The next “relais ctl apply” will undo changes that you make here.",
  warningForSeveral:
    "This affects entries that are declared in files. The next “relais ctl apply” will undo the changes to those entries.",
  checkFailed: "Could not check whether this entry is declared in files.",
};
