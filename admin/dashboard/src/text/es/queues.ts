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
