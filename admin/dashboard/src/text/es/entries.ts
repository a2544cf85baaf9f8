import type { entries as English } from "../en/entries";

export const entries: typeof English = {
  edit: (name) => `Editar ${name}`,
  saved: "Se ha guardado el cambio.",
  changedMeanwhile:
    "Otra persona cambió esta entrada mientras usted la editaba. Cierre el formulario y vuelva a abrirlo.",
  deletesMore: "Ahora se eliminaría más de lo que se indica aquí. No se eliminó nada. Cierre este diálogo y vuelva a abrirlo.",
  forFile:
    "Esta lista no se puede guardar desde el panel. El formulario valida su entrada y genera el YAML para el archivo de configuración.",
  wholeList:
    "Copie este YAML en el archivo de configuración de cada nodo. La lista del archivo debe contener todas las entradas que quiera conservar. Las opciones de línea de comandos como --listen tienen prioridad.",
  byDefault: "por defecto",
  oneALine: "Un valor por línea.",
  addRow: "Añadir fila",
  labels: {
    topics: "Topics",
    direction: "Sentido",
    "local-prefix": "Prefijo local",
    "remote-prefix": "Prefijo remoto",
    retention: "Retención",
    events: "Eventos",
    bind: "Dirección",
    transport: "Transporte",
    "tls.acme": "Certificado ACME",
    "tls.certificate": "Certificado",
    "tls.key": "Clave privada",
    "allow-anonymous": "Permitir clientes anónimos",
  },
  bridges: {
    add: "Añadir puente",
    editText: "El puente se vuelve a conectar al guardar un cambio.",
    removeText: "El puente se desconecta. Sus mensajes en espera se conservan en una cola en pausa.",
    hints: {
      url: "URL del broker remoto: mqtt://, mqtts://, ws:// o wss://.",
      topics: "«out» envía mensajes al broker remoto; «in» los recibe de él.",
    },
  },
  queues: {
    add: "Añadir cola",
    editText:
      "Al cambiar el filtro de topic se crea una cola nueva. La cola anterior se conserva hasta que la elimine.",
    removeText:
      "La cola conserva sus mensajes. Sin consumidores, queda en pausa y no recibe mensajes nuevos.",
    hints: {
      filter: "La cola guarda los mensajes QoS 1 y 2 que coinciden con este filtro.",
    },
  },
  streams: {
    add: "Añadir flujo",
    editText: "Al reducir la retención se eliminan los mensajes más antiguos.",
    removeText: "El flujo deja de grabar. Sus mensajes se conservan en una cola en pausa.",
    hints: {
      retention: "Cuánto tiempo se puede volver a leer un mensaje.",
    },
  },
  webhooks: {
    add: "Añadir webhook",
    editText:
      "Los eventos en espera se conservan. Si cambia el nombre del webhook, sus mensajes QoS 1 y 2 quedan en una cola en pausa, y los demás eventos se descartan.",
    removeText:
      "Relais deja de enviar a este servicio. Los mensajes QoS 1 y 2 en espera se conservan en una cola en pausa. Los demás eventos en espera se descartan.",
    hints: {
      url: "«Probar» envía una petición POST con una lista de eventos vacía.",
      topics: "Filtros de topic. Solo se aplican a los eventos message.published.",
    },
  },
  listeners: {
    add: "Añadir puerto de escucha",
    editText: "Cambiar un ajuste que no sea un límite puede desconectar a los clientes de este puerto.",
    removeText: "El puerto se cierra y sus clientes se desconectan.",
    hints: {
      bind: "Host y puerto. 127.0.0.1 solo para esta máquina, 0.0.0.0 para todas las interfaces de red.",
      "tls.acme": "Requiere la sección acme en la configuración. Deje vacías las dos rutas siguientes.",
      "tls.certificate": "Ruta del archivo de certificado en el nodo.",
      "tls.key": "Ruta del archivo de clave privada. Déjela vacía si el archivo de certificado contiene la clave.",
      "allow-anonymous": "Por defecto, los clientes sin nombre de usuario solo se admiten en direcciones de loopback.",
    },
  },
};
