import type { declared as English } from "../en/declared";

export const declared: typeof English = {
  badge: "Declarado",
  unknownBadge: "¿Declarado?",
  warning: "Declarado en archivos. El próximo «relais ctl apply» deshará los cambios que haga aquí.",
  warningForSeveral:
    "Esta operación afecta a entradas declaradas en archivos. El próximo «relais ctl apply» deshará los cambios en esas entradas.",
  checkFailed: "No se pudo comprobar si esta entrada está declarada en archivos.",
};
