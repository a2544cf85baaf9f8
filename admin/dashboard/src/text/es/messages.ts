import type { messages as English } from "../en/messages";

export const messages: typeof English = {
  payloadAs: "Mostrar el contenido como",
  payloadViews: { text: "Texto", json: "JSON", hex: "Hex", base64: "Base64" },
  copyPayload: "Copiar el contenido",
  noPayload: "El contenido está vacío.",
  payloadCut: "La vista está truncada. Al copiar se incluye todo el contenido.",
  binary: "binario",
  searchFilter: "Filtro de topic, como plant/#",
  showAll: "Mostrar todos",
  who: "¿Quién lo recibiría?",
  tree: "Ver en el árbol de topics",

  retainedAbout:
    "El último mensaje publicado en cada topic con el indicador retain. Los nuevos suscriptores lo reciben al instante.",
  retainedTitle: "Mensaje retenido",
  stored: "Guardado",
  noRetained: "No hay mensajes retenidos",
  noRetainedText: "Publique con el indicador retain para que el mensaje espere aquí a futuros suscriptores:",
  noRetainedLike: "Ningún topic que coincida con este filtro tiene un mensaje retenido.",
  removeRetained: "Eliminar el mensaje retenido",
  removeRetainedTitle: "¿Eliminar este mensaje retenido?",
  removeRetainedText: (topic, size) =>
    `Se elimina el mensaje de ${topic} (${size}). Los nuevos suscriptores no lo recibirán. Los suscriptores actuales reciben un mensaje vacío.`,
  removedRetained: "El mensaje retenido se eliminó",
  removeAllRetained: "Eliminar todos…",
  removeAllRetainedTitle: "¿Eliminar todos estos mensajes retenidos?",
  removeAllRetainedText: (filter, count) =>
    `Esto elimina ${count} ${count === "1" ? "mensaje retenido que coincide" : "mensajes retenidos que coinciden"} con ${filter}, y los que lleguen entretanto. Los suscriptores actuales reciben un mensaje vacío por cada uno.`,
  removedAllRetained: "Los mensajes retenidos se eliminaron",

  delayedAbout: "Los mensajes publicados en $delayed/SEGUNDOS/TOPIC esperan aquí hasta su hora de envío.",
  delayedTitle: "Mensaje aplazado",
  due: "Envío",
  dueAt: "Envío previsto",
  noDelayed: "No hay mensajes aplazados",
  noDelayedText: "Este comando publica en plant/valve dentro de dos minutos:",
  cancelDelayed: "Anular el mensaje",
  cancelDelayedTitle: "¿Anular este mensaje?",
  cancelDelayedText: (topic, size) => `Se elimina el mensaje para ${topic} (${size}). No se publicará.`,
  canceledDelayed: "El mensaje se anuló",

  slowAbout: "Suscriptores que tardaron en confirmar en los últimos minutos, o cuya cola creció. Cada nodo lista solo los más lentos, 100 de forma predeterminada (metrics.slow-subscribers.count).",
  slowViews: { latency: "Por latencia", growth: "Por crecimiento" },
  latency: "Latencia",
  times: "Mensajes tardíos",
  timesAbout: "Número de mensajes que superaron el umbral de latencia",
  queued: "En espera",
  inFlight: "En curso",
  growth: "Crecimiento",
  growthAbout: "Aumento de los mensajes en cola desde el inicio del periodo",
  growthEach: "Por segundo",
  last: "Última vez",
  noSlow: "No hay suscriptores lentos",
  noSlowText:
    "Todos los suscriptores confirman dentro del umbral (metrics.slow-subscribers.threshold) y ninguna cola crece.",
  forget: "Borrar",
  forgetTitle: "¿Borrar esta lista?",
  forgetText: (count, shown) =>
    count === 1
      ? "Se eliminan las mediciones de 1 suscriptor. Si sigue siendo lento, vuelve a aparecer."
      : `Se eliminan las mediciones de ${shown} suscriptores. Los que sigan siendo lentos vuelven a aparecer.`,
  forgotten: "La lista se ha borrado",

  dropsAbout: (total) => `Mensajes descartados desde el arranque: ${total}`,
  reasons: "Motivos",
  count: "Mensajes",
  recorded: "Registrados",
  allReasons: "Todos los motivos",
  otherReasons: (count) =>
    count === 1 ? "Mostrar 1 motivo que no se ha dado" : `Mostrar ${count} motivos que no se han dado`,
  fewerReasons: "Ocultar los motivos que no se han dado",
  reason: {
    "queue-full": [
      "Cola llena",
      "Una cola alcanzó limits.queue-messages o limits.queue-bytes.",
      "Por defecto, una cola almacenada no pierde nada confirmado, porque se rechaza a quien publica. Se pierden mensajes confirmados en una sesión no persistente que se retrasa demasiado, y con limits.queue-full: drop-oldest.",
    ],
    "no-room": [
      "Sin espacio",
      "Una cola, unos mensajes pendientes o un flujo ocupan cuatro veces el espacio restante. Vacíelos o elimínelos, o libere espacio en el disco o en limits.store-bytes.",
      "No se perdió nada confirmado: Relais rechazó el mensaje nuevo.",
    ],
    "store-full": [
      "Almacén lleno",
      "El almacén ha alcanzado su límite: limits.store-bytes, o el límite de mensajes retenidos o aplazados.",
      "Por defecto, Relais rechaza el mensaje nuevo y no se pierde nada confirmado. Con limits.queue-full: drop-oldest, se pierden mensajes confirmados.",
    ],
    "queue-deleted": [
      "Cola eliminada",
      "Un operador eliminó una cola en la que esperaban estos mensajes.",
      "Los mensajes estaban confirmados y se han perdido.",
    ],
    "replay-behind": [
      "Relectura demasiado lenta",
      "Un flujo eliminó estos mensajes antes de que una relectura los alcanzara. Aumente su retención o limits.stream-bytes.",
      "Los mensajes estaban confirmados, y esta relectura no los recibió.",
    ],
    "tenant-full": [
      "Cuota del inquilino agotada",
      "Un inquilino alcanzó su límite stored-bytes.",
      "Por defecto, Relais rechaza el nuevo mensaje o testamento y no se pierde nada confirmado. Con limits.tenant-eviction, las sesiones desconectadas pierden mensajes confirmados.",
    ],
    "will-outdated": [
      "Testamento obsoleto",
      "Tras la parada de un nodo, Relais aplazó un testamento retenido para que su cliente pudiera reconectarse. Mientras tanto, se publicó un mensaje retenido más reciente en el mismo topic.",
      "Relais solo descartó el testamento, y conservó el mensaje más reciente.",
    ],
    "not-recorded": [
      "No registrado",
      "La cola de una regla de datos estaba llena, o el almacén no pudo registrar mensajes QoS 0 para una regla o un flujo. Los suscriptores sí los recibieron. Use QoS 1 si cada punto importa.",
      "No se perdió nada confirmado: solo afecta a QoS 0.",
    ],
    "disk-full": [
      "Disco lleno",
      "El disco está casi lleno (limits.disk-reserve-bytes). Relais no guarda más mensajes hasta que haya espacio.",
      "No se perdió nada confirmado.",
    ],
    expired: [
      "Caducado",
      "El mensaje caducó antes de que el suscriptor lo recibiera. El plazo lo fijó quien lo publicó.",
      "Con QoS 1 y 2, el mensaje estaba confirmado y se ha perdido para este destinatario.",
    ],
    "too-large": [
      "Demasiado grande",
      "El mensaje supera el Maximum Packet Size del suscriptor, o el tamaño de una entrada del registro del clúster.",
      "En el primer caso, ese suscriptor no recibió un mensaje que podía estar confirmado. En el segundo, se rechazó a quien lo publicó.",
    ],
    "slow-consumer": [
      "Consumidor lento",
      "Los mensajes QoS 0 llegaron más rápido de lo que el cliente los leía. Relais descartó el más antiguo de los que esperaban en memoria.",
      "No afecta a las entregas con QoS 1 y 2.",
    ],
    "not-authorized": [
      "No autorizado",
      "Una regla de acceso no permite que el suscriptor reciba este mensaje.",
      "Con QoS 1 y 2, el mensaje estaba confirmado y se ha perdido para este destinatario.",
    ],
    "no-member": [
      "Sin miembros",
      "En la suscripción compartida no quedaba ningún miembro que pudiera recibir el mensaje.",
      "Con QoS 1 y 2, el mensaje estaba confirmado y se ha perdido para este destinatario.",
    ],
    "node-behind": [
      "Nodo atrasado",
      "Otro nodo del clúster estaba inaccesible o era demasiado lento para aceptar el mensaje.",
      "No se perdió nada confirmado: solo afecta a QoS 0.",
    ],
    "session-ended": [
      "Sesión terminada",
      "La sesión del suscriptor caducó, se eliminó o se sustituyó mientras el mensaje esperaba.",
      "Con QoS 1 y 2, el mensaje estaba confirmado y se ha perdido para este destinatario.",
    ],
    events: [
      "Eventos",
      "Los eventos de clientes ($events/…) ocurrieron más rápido de lo que Relais podía publicarlos.",
      "No se perdió ningún mensaje de un cliente.",
    ],
  },
  records: "Registros",
  recordsAbout:
    "Una muestra: hasta 10 por segundo de cada motivo. El nodo conserva los últimos 256. Los recuentos de arriba incluyen todos los mensajes.",
  receiver: "No entregado a",
  publisher: "Publicado por",
  broker: "el broker",
  nobody: "ningún cliente concreto",
  searchClient: "El destinatario o el emisor es…",
  refusedToo: (total) => `Mensajes rechazados desde el arranque: ${total}. Los que deniegan las reglas de acceso no se cuentan aquí.`,
  noDrops: "No se ha descartado ningún mensaje",
  noDropsText: "Aún puede haber mensajes en las colas de los clientes. No se cuentan los mensajes QoS 0 que pierden los clientes desconectados.",
  noRecordsLike: "Ningún registro coincide",
  noRecordsLikeText:
    "Los registros son solo una muestra y se pierden cuando el nodo se detiene. Los recuentos de arriba están completos.",

  metricsAbout:
    "Recuento de mensajes por filtro de topic. Los filtros se conservan tras un reinicio, pero los contadores vuelven a 0.",
  messagesIn: "Recibidos",
  messagesOut: "Enviados",
  messagesDropped: "Descartados",
  inEach: "Tasa de entrada",
  outEach: "Tasa de salida",
  bytesIn: "Bytes recibidos",
  bytesOut: "Bytes enviados",
  bytesEach: (rate) => `${rate}/s`,
  total: "Total",
  each: "Por segundo",
  addFilter: "Añadir filtro",
  addFilterAbout: "Un topic, o un filtro con + y #. Puede añadir hasta 512.",
  addedFilter: "Relais cuenta ahora los mensajes de este filtro",
  since: "Contado desde",
  by: "Añadido por",
  noMetrics: "Todavía no hay métricas de topics",
  noMetricsText: "Añada un topic o un filtro para ver cuántos mensajes entran y salen.",
  removeFilter: "Dejar de contar",
  removeFilterTitle: "¿Dejar de contar este filtro?",
  removeFilterText: (filter, messagesIn, messagesOut) =>
    `Se eliminan los recuentos de ${filter}: recibidos ${messagesIn}, enviados ${messagesOut}. Los mensajes no se ven afectados.`,
  removedFilter: "Relais ya no cuenta este filtro",
  noListener:
    "Este nodo no tiene ningún puerto TCP sin cifrar. La página de puertos de escucha indica dónde se pueden conectar los clientes.",
};
