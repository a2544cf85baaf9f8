import type { connectors as English } from "../en/connectors";

export const connectors: typeof English = {
  connected: "Conectado",
  connecting: "Conectando",
  received: "Recibidos",
  once: "Una clave solo puede aparecer una vez. Si el archivo ya tiene una de estas secciones, añada allí las líneas nuevas.",
  addTo: (section: string) => `Añada líneas como estas a la sección ${section} del archivo de configuración:`,
  skip: "Omitir el mensaje en espera",
  skipText: "Relais intenta enviar el mensaje una vez más. Si falla, lo descarta y sigue con el siguiente.",
  skipVerb: "Omitir",
  showFailures: "Mostrar los últimos fallos",
  hideFailures: "Ocultar los últimos fallos",
  noFailures: "No se ha guardado ningún mensaje desde el último inicio.",
  bridges: {
    about: "Las conexiones con Mosquitto y otros brokers MQTT",
    none: "Todavía no hay puentes",
    another: "Añadir otro puente",
    howTo:
      "Un puente comparte topics con otro broker, en un sentido o en ambos. Añada líneas como estas al archivo de configuración:",
  },
  plugins: {
    about: "Archivos jar que añaden usuarios, políticas, interceptores, destinos o fuentes",
    none: "Todavía no hay plugins",
    howTo: "Ponga el jar de un plugin en una carpeta, indique esa carpeta en el archivo de configuración y reinicie el nodo:",
    version: "Versión",
    offers: "Ofrece",
    failures: "Fallos",
    timeouts: "Sin respuesta",
    failing: "Falla",
    inUse: "En uso",
    notConfigured: "Sin configurar",
    builtIn: (names) => `Integrados: ${names}`,
  },
  sources: {
    about: "Lo que Relais lee de Kafka, RabbitMQ y Redis",
    none: "Todavía no hay fuentes",
    another: "Añadir otra fuente",
    howTo:
      "Una fuente lee un topic de Kafka, una cola de RabbitMQ o un flujo de Redis, y publica mensajes MQTT. Añada líneas como estas al archivo de configuración:",
  },
};
