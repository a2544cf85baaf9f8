import type { start as English } from "../en/start";

export const start: typeof English = {
  title: "Primeros pasos",
  dismissFirstSteps: "Ocultar los primeros pasos",
  showFirstSteps: "Mostrar los primeros pasos",
  noDevice: "¿No tiene un dispositivo a mano?",
  learnText: "¿Empieza con MQTT? Pruébelo aquí en seis lecciones breves, sin instalar nada.",
  connectText: "Obtenga la dirección del broker y ejemplos listos para usar en su dispositivo o programa.",
  tryText: "Publique y suscríbase libremente con un cliente en su navegador.",
  tryHere: "Probar aquí",
  sampleText:
    "Llene el panel con ocho dispositivos ficticios. Funcionan hasta que los quite, o cierre o recargue esta pestaña.",
  sampleStart: "Iniciar la casa de ejemplo",
  sampleRuns: "La casa de ejemplo se ejecuta en esta pestaña. Sus dispositivos son simulados.",
  sampleClients: "Clientes",
  sampleTopics: "Topics",
  sampleRemove: "Quitar el ejemplo",
  sampleStopped: "La casa de ejemplo se ha detenido. La página «Conectar un dispositivo» explica por qué.",
  obstacles: {
    noListener:
      "Un navegador necesita un puerto WebSocket para usar MQTT, y este nodo no tiene ninguno. Un administrador puede añadir esta entrada a «listeners» en la configuración. Después, recargue esta página.",
    needsTls:
      "Esta página usa HTTPS, así que el navegador necesita un puerto con el transporte secure-websocket. Pida a un administrador que añada uno.",
    loopback:
      "El puerto WebSocket solo acepta la máquina del broker. Abra allí el panel en 127.0.0.1, o reinicie el broker con «relais start --lan».",
    unreachable:
      "El navegador no alcanza la dirección de abajo. Compruebe que su cortafuegos, contenedor o túnel deja pasar el puerto. Con wss, el navegador también debe confiar en el certificado.",
    login:
      "El broker rechazó al cliente. Introduzca un usuario MQTT que pueda conectarse con cualquier ID de cliente. No es su cuenta del panel. Si no tiene uno, pídalo al responsable del broker.",
    rule: "Las reglas de acceso no lo permiten. Se aplican a esta página igual que a cualquier dispositivo.",
    refused:
      "El broker rechazó a un cliente de esta página. Si se repite, comunique el motivo de abajo a su responsable.",
    closed: "La conexión con el broker terminó de forma inesperada.",
    silent:
      "No llegó un paquete esperado. El mensaje pudo caducar durante una pausa larga, o una regla bloquea o reescribe su topic.",
  },
  relayFailed:
    "La conexión por el puerto del panel también ha fallado. Un proxy inverso debe reenviar las cabeceras Upgrade, Connection y Host.",
  relayNeedsOperator: "Con el rol de operador, esta página puede conectarse por el puerto del panel.",
  ruleNeeded: (filter: string) =>
    `Introduzca un usuario que pueda publicar y suscribirse en ${filter}, o pida una regla que lo permita.`,
  url: "Dirección WebSocket",
  urlHint: "Tras un proxy, cambie el puerto o la ruta. El host debe ser el de esta página.",
  username: "Usuario MQTT",
  password: "Contraseña MQTT",
  noTcp:
    "Casi todos los dispositivos necesitan un puerto TCP o TLS, y este broker no tiene ninguno. La página «Puertos de escucha» muestra cómo añadirlo.",
  loopback:
    "Aquí solo pueden conectarse programas de la máquina del broker. Para otros dispositivos, reinicie el broker con «relais start --lan». Si su configuración define los puertos de escucha, asigne 0.0.0.0 a uno de ellos.",
  notForBoards:
    "Este dispositivo no puede usar una dirección local. Las líneas aparecerán cuando el broker tenga una dirección en su red.",
  listener: "Puerto de escucha",
  host: "Host del broker",
  hostHint: "Si el broker está en un contenedor, escriba la dirección de la máquina.",
  otherHosts: (hosts: string) => `Otras direcciones: ${hosts}`,
  needsUser:
    "El dispositivo necesita un usuario MQTT, distinto de su cuenta del panel. Sustituya USER por su nombre y PASSWORD por su contraseña.",
  needsCertificate:
    "Active TLS en el dispositivo. Debe confiar en la autoridad que firmó el certificado del broker (ca.crt), y el host debe figurar en ese certificado. Para Let’s Encrypt, ca.crt es la lista de su sistema, como /etc/ssl/certs/ca-certificates.crt.",
  kinds: "Dispositivos y programas",
  recipes: {
    mosquitto: "Instale el paquete mosquitto-clients. Ejecute la primera línea en un terminal y la segunda en otro.",
    python:
      "Ejecute antes «pip install paho-mqtt». Este programa publica un valor y luego muestra los mensajes que publican otros.",
    esp32:
      "En el IDE de Arduino, instale la biblioteca PubSubClient. Escriba el nombre y la clave de su wifi y suba el programa.",
    tasmota: "Pegue la línea en la consola de la página web del dispositivo. Se reinicia y publica bajo tele/.",
    homeAssistant:
      "Abra Ajustes → Dispositivos y servicios → Añadir integración → MQTT, y elija la entrada manual si se ofrece. Introduzca este broker y este puerto, y su usuario MQTT si hace falta.",
    nodeRed:
      "Elija Importar en el menú, pegue este flujo y despliéguelo. Si necesita un usuario, introdúzcalo en la pestaña Seguridad del servidor «Relais».",
  },
  addUser: "Añadir un usuario",
  seeClients: "Ver quién está conectado",
  seeTopics: "Ver los mensajes",
  reach: "Accesible",
  reachLocal: "solo desde la máquina del broker",
  reachAll: "en todas las interfaces de red",
  reachOne: "en esta dirección",
  certificateFor: "Certificado para",
  certificateIssuer: "Emitido por",
  certificateEnd: "Válido hasta",
};
