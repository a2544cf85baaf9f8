import type { queues as English } from "../en/queues";

export const queues: typeof English = {
  about: "Las colas reparten los mensajes entre consumidores. Los flujos los guardan para volver a leerlos.",
  queues: "Colas",
  queue: "Cola",
  waiting: "En espera",
  consumers: "Consumidores",
  noQueues: "Todavía no hay colas",
  noQueuesText:
    "Una cola entrega cada mensaje a un solo consumidor y guarda los mensajes mientras no hay consumidores conectados. La primera suscripción crea la cola:",
  consume: "Este comando consume mensajes de la cola:",
  deleteQueue: "Eliminar la cola",
  deleteText: (queue, count) =>
    `Esto elimina ${queue} con sus mensajes en espera (${count}) y desconecta a sus consumidores. No se puede deshacer.`,
  deleted: "Se ha eliminado la cola.",
  configured: (name) => `Para eliminar esta cola, quite primero queues.${name} de la configuración.`,
  paused: "Colas en pausa",
  pausedKinds: { rule: "Regla de datos", bridge: "Puente", queue: "Cola", stream: "Flujo", webhook: "Webhook" },
  discard: "Eliminar la cola en pausa",
  discardText: (backlog, count) =>
    `${backlog} ya no está en la configuración. Esto elimina los mensajes conservados (${count}) y no se puede deshacer. Para conservarlos, restablezca esa entrada.`,
  discarded: (count) => `Mensajes eliminados: ${count}`,
  longest: "Colas más largas",
  noneWaiting: "Ningún mensaje guardado espera a un cliente, un puente o un consumidor.",
  kind: "Tipo",
  kinds: { session: "Sesión", bridge: "Puente", queue: "Cola con nombre", share: "Grupo compartido" },
  tenant: "Inquilino",
  oldest: "Antigüedad del primer mensaje",
  atLeast: (time) => `al menos ${time}`,
  fullBytes: "Tamaño al llenarse",
  fullAt: "Llenado previsto",
  isFull: "llena",
  fullInTenYears: "en más de diez años",
  notGrowing: "no crece",
  showClient: "Ver el cliente",
  hasMembers: "Para eliminar esta cola, desconecte primero a los miembros del grupo o quite sus suscripciones.",
  deleteSessionText: (client, count) =>
    `Esto elimina la sesión de ${client} con sus suscripciones y sus mensajes en espera (${count}), y desconecta al cliente. No se puede deshacer.`,
  deleteBridgeText: (bridge, count) =>
    `Esto descarta los mensajes que esperan a ${bridge} (${count}). Si el puente sigue configurado, vuelve a empezar con una cola vacía. No se puede deshacer.`,
  deleteGroupText: (group, count) =>
    `Esto elimina los mensajes en espera (${count}) de ${group} y las suscripciones de sus miembros al grupo. No se puede deshacer.`,
  streams: "Flujos",
  stream: "Flujo",
  stored: "Guardados",
  firstOffset: "Primer offset",
  nextOffset: "Siguiente offset",
  noStreams: "Todavía no hay flujos",
  noStreamsText:
    "Un flujo graba mensajes para que los clientes puedan volver a leerlos. Añada líneas como estas al archivo de configuración y recárguelo:",
  replay: "Este comando recibe los mensajes de los últimos diez minutos y después los nuevos:",
};
