import type { learn as English } from "../en/learn";

export const learn: typeof English = {
  about: "Seis lecciones de medio minuto, con clientes reales en este broker.",
  list: "Lecciones",
  next: "Siguiente lección",
  restart: "Volver a empezar",
  waiting: "Esperando al broker…",
  step: (at: number, of: number) => `Paso ${at} de ${of}`,
  footnote: (root: string) =>
    `Todos los topics de las lecciones empiezan por ${root}, así que no afectan a otros clientes. Al salir, la lección elimina sus sesiones y mensajes retenidos.`,
  own: "Su propio mensaje",
  publish: "Publicar",
  noWildcards: "Solo las suscripciones pueden contener + o #.",
  roles: {
    sensor: "Sensor",
    phone: "Teléfono",
    display: "Pantalla",
  },
  sensorAbout: "Este cliente envía mensajes.",
  broker: "Broker",
  knows: "estado actual",
  nobody: "Aún no hay clientes de esta lección.",
  connected: "en línea",
  away: "sin conexión",
  persistent: "sesión persistente",
  subscribed: "Suscripción a",
  willStored: "Testamento guardado",
  queued: (count: number) => `Mensajes en espera: ${count}`,
  retained: "Mensaje retenido",
  received: "Recibido:",
  nothingReceived: "Aún no ha recibido nada.",
  empty: "(vacío)",
  packets: "Paquetes",
  packetsHint: "Elija un paquete para ver sus bytes.",
  noPackets: "Los clientes y el broker intercambian paquetes. Aparecerán aquí.",
  cut: (who: string) => `${who}: conexión cortada sin DISCONNECT`,
  lost: "perdido",
  refused: "rechazado",
  resumed: "sesión reanudada",
  secret: "Los bytes están ocultos porque contienen su contraseña.",
  meanings: {
    CONNECT: "«Hola»",
    CONNACK: "«Adelante»",
    SUBACK: "«Suscripción anotada»",
    PUBACK: "«Recibido»",
    PUBREC: "«Recibido, ID de paquete anotado»",
    PUBREL: "«Ya puede liberar el ID de paquete»",
    PUBCOMP: "«Hecho»",
    DISCONNECT: "«Adiós»",
  },
  lessons: {
    publish: {
      title: "Publicar y suscribirse",
      intro:
        "Un sensor quiere enviar la temperatura a su teléfono. Con MQTT, los dispositivos nunca hablan directamente. Se conectan a un broker, que reparte los mensajes como una oficina de correos. Relais es ese broker.",
      steps: {
        connect: {
          action: "Conectar los dos dispositivos",
          result:
            "Ambos son ya clientes del broker. Enviar un mensaje se llama publicar. Cada mensaje tiene un topic que indica de qué trata, como kitchen/temperature.",
        },
        unheard: {
          action: "Publicar 20 grados",
          result:
            "El broker recibió el mensaje, pero el teléfono no: aún no ha pedido este topic. Pedir un topic se llama suscribirse.",
        },
        subscribe: {
          action: "Suscribir el teléfono",
          result:
            "El broker ha registrado la suscripción. Solo se aplica a los mensajes nuevos, así que el teléfono no recibe el anterior.",
        },
        heard: {
          action: "Publicar 21 grados",
          result:
            "El teléfono recibió 21, aunque el sensor no sabe que existe. Ahora puede publicar su propio mensaje abajo.",
        },
      },
      summary:
        "Los clientes publican mensajes en topics. El broker entrega cada mensaje a todos los suscriptores de su topic.",
    },
    wildcards: {
      title: "Comodines",
      intro:
        "Los topics tienen niveles, como las carpetas: kitchen/oven/temperature. El teléfono quiere la temperatura de cada lugar. Una pantalla quiere todo lo de la cocina. Con comodines, a cada uno le basta una suscripción.",
      steps: {
        connect: {
          action: "Conectar y suscribir",
          result:
            "El teléfono se suscribió a +/temperature, donde + sustituye un nivel. La pantalla se suscribió a kitchen/#, donde # sustituye todos los niveles restantes. ¿Quién recibirá el próximo mensaje?",
        },
        both: {
          action: "Publicar en kitchen/temperature",
          result:
            "Lo recibieron ambos. El sensor envió un solo mensaje y el broker hizo una copia para cada uno. ¿Quién recibirá el siguiente?",
        },
        plus: {
          action: "Publicar en garden/temperature",
          result: "Solo lo recibió el teléfono, porque el topic no empieza por kitchen. ¿Y el siguiente?",
        },
        hash: {
          action: "Publicar en kitchen/oven/temperature",
          result:
            "Solo lo recibió la pantalla: kitchen/oven son dos niveles y + sustituye solo uno. Pruebe sus propios topics abajo.",
        },
      },
      summary: "En una suscripción, + sustituye exactamente un nivel y # todos los niveles restantes.",
    },
    qos: {
      title: "QoS 0, 1 y 2",
      intro:
        "Las conexiones se cortan. La calidad de servicio (QoS) de un mensaje indica cuánto insiste el emisor en entregarlo. Enviará cuatro mensajes, de la A a la D, y cada vez cortará una conexión en el peor momento.",
      steps: {
        connect: {
          action: "Conectar y suscribir",
          result:
            "Ambos clientes pidieron al broker que conserve su sesión. Para simular cada corte, esta página descarta un paquete entrante, cierra la conexión y se reconecta.",
        },
        lost: {
          action: "QoS 0: enviar A y cortar el teléfono",
          result:
            "A se ha perdido. Los mensajes QoS 0 no se confirman, así que nunca se reenvían. Es suficiente para un valor que se publica cada pocos segundos.",
        },
        again: {
          action: "QoS 1: enviar B y cortar el teléfono",
          result:
            "B llegó a pesar del corte. El teléfono no lo había confirmado con PUBACK, así que el broker lo reenvió, marcado con DUP. ¿Y si solo se pierde la confirmación?",
        },
        twice: {
          action: "QoS 1: enviar C y cortar el sensor",
          result:
            "C llegó dos veces. El sensor no recibió la confirmación y reenvió C. El broker lo trató como un mensaje nuevo.",
        },
        once: {
          action: "QoS 2: enviar D y cortar el sensor",
          result:
            "El sensor envió D dos veces, pero llegó una sola: el broker reconoció su ID de paquete. La QoS se aplica a cada tramo por separado. El teléfono, suscrito con QoS 1, lo recibió con QoS 1.",
        },
      },
      summary:
        "QoS 0 entrega como máximo una vez, QoS 1 al menos una vez y QoS 2 exactamente una vez. Cada nivel necesita más paquetes.",
    },
    retained: {
      title: "Mensajes retenidos",
      intro:
        "Un sensor publica una vez por hora. Al abrir la aplicación del teléfono, no querrá esperar tanto. Por eso el sensor pide al broker que retenga su último mensaje.",
      steps: {
        keep: {
          action: "Publicar 20 y retenerlo",
          result:
            "El teléfono aún no se ha suscrito, pero el broker guarda el mensaje porque lleva el indicador RETAIN.",
        },
        replace: {
          action: "Publicar 21 y retenerlo",
          result: "21 ha sustituido a 20. El broker solo retiene un mensaje por topic.",
        },
        late: {
          action: "Suscribir el teléfono",
          result:
            "El teléfono recibió 21 al instante, aunque el sensor no envió nada nuevo. El mensaje sigue ahí para el próximo suscriptor.",
        },
        clear: {
          action: "Retener un mensaje vacío",
          result: "El broker ha eliminado el valor. Publicar un mensaje retenido vacío es la forma de vaciar un topic.",
        },
      },
      summary: "El broker guarda el último mensaje retenido de cada topic y lo entrega a cada nuevo suscriptor.",
    },
    will: {
      title: "Testamento",
      intro:
        "Un sensor que se queda sin corriente no puede avisar. ¿Cómo se entera su teléfono? El sensor deja antes un mensaje al broker: «Si desaparezco, envíe esto por mí». Ese mensaje es su testamento (last will).",
      steps: {
        watch: {
          action: "Vigilar el sensor con el teléfono",
          result: "El teléfono se suscribió a sensor/status. El broker le entregará cada mensaje de este topic.",
        },
        connect: {
          action: "Conectar el sensor con un testamento",
          result:
            "Al conectarse, el sensor entregó su testamento al broker: «offline». Después publicó «online». El teléfono solo recibió «online», porque el broker guarda el testamento.",
        },
        plug: {
          action: "Desenchufar",
          result:
            "El sensor no envió nada, pero el teléfono recibió «offline». El broker vio el corte y publicó el testamento. Tras un apagón real tarda más, porque el broker debe esperar a que venza el keep alive.",
        },
        back: {
          action: "Volver a enchufar",
          result:
            "El sensor se ha reconectado y ha dejado un nuevo testamento. ¿Qué pasa si se desconecta correctamente?",
        },
        goodbye: {
          action: "Desconectar correctamente",
          result:
            "Esta vez no llegó «offline». El sensor envió DISCONNECT, así que el broker descartó el testamento. Un dispositivo que se desconecta a propósito puede publicar antes «offline» él mismo.",
        },
      },
      summary:
        "Un testamento es un mensaje que un dispositivo deja al broker al conectarse. El broker lo publica si el dispositivo se desconecta de forma inesperada.",
    },
    sessions: {
      title: "Sesiones persistentes",
      intro:
        "Un sensor cuenta las visitas en la puerta. No quiere perderse ninguna con el teléfono apagado. Por eso el teléfono pide al broker que lo recuerde: es una sesión persistente.",
      steps: {
        connect: {
          action: "Conectar y suscribir",
          result:
            "El teléfono se suscribió con QoS 1. Pidió al broker que guarde su sesión 30 minutos después de irse.",
        },
        away: {
          action: "Apagar el teléfono",
          result: "El teléfono está desconectado, pero el broker conserva su suscripción.",
        },
        three: {
          action: "Publicar tres mensajes",
          result: "Los tres mensajes esperan en el broker, en una cola propia del teléfono.",
        },
        back: {
          action: "Encender el teléfono",
          result:
            "El broker reconoció el teléfono por su ID de cliente y entregó los tres mensajes en orden. El teléfono no tuvo que volver a suscribirse.",
        },
      },
      summary:
        "Mientras un cliente está desconectado, su sesión persistente conserva sus suscripciones y pone en cola sus mensajes QoS 1 y 2.",
    },
  },
};
