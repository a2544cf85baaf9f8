import type { setAside as English } from "../en/set-aside";

export const setAside: typeof English = {
  title: "Mensajes apartados",
  of: (destination) => `Mensajes apartados: ${destination}`,
  ofRemoved: "Mensajes apartados de destinos quitados",
  kinds: { sink: "Destino", bridge: "Puente", webhook: "Webhook" },
  badge: (count, shown) => (count === 1 ? "1 apartado" : `${shown} apartados`),
  summary: (count, shown, size) =>
    count === 1 ? `Hay 1 mensaje apartado (${size})` : `Hay ${shown} mensajes apartados (${size})`,
  lastReason: "Último motivo:",
  automatic: "Relais reintenta los mensajes apartados hasta que llegan o un operador los descarta.",
  manual:
    "Relais conserva los mensajes apartados hasta que un operador los reintenta o los descarta. Corrija la causa antes de reintentar.",
  removed: "Este destino ya no está en la configuración. Para reintentar sus mensajes, restablézcalo.",
  retrying: "Reintentando",
  show: "Mostrar los mensajes",
  hide: "Ocultar los mensajes",
  retryAll: "Reintentar todos",
  retryOne: "Reintentar este mensaje",
  retried: (count) => `Mensajes por reintentar: ${count}`,
  discard: "Descartar",
  discardAll: "Descartar todos",
  discardOne: "Descartar este mensaje",
  discardTitle: "Descartar los mensajes apartados",
  discardText: (destination, count, shown) =>
    `${destination}: esto elimina ${count === 1 ? "1 mensaje" : `${shown} mensajes`} y no se puede deshacer. Los mensajes que se aparten a partir de ahora se conservan.`,
  discardOneText: (topic) => `Esto elimina el mensaje publicado en ${topic} y no se puede deshacer.`,
  discarded: (count) => `Mensajes descartados: ${count}`,
  message: (id) => `Mensaje apartado ${id}`,
  rule: "Regla de datos",
  event: "Evento",
  arrivedAt: "Recibido",
  setAsideAt: "Apartado",
};
