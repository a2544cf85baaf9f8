import type { keyHints as French } from "../fr/key-hints";

const SERVER = {
  username: "Usuario en el servidor.",
  ca: "Archivo PEM con las autoridades de certificación (CA) de confianza, en lugar de las del JDK.",
  timeout: "Tiempo de espera de una respuesta, de 100 ms a 5 minutos.",
};

const SINK = {
  ...SERVER,
  "batch-points": "Puntos por lote, de 1 a 100000.",
  "batch-time": "Tiempo de espera de más puntos antes de enviar un lote, hasta 1 minuto.",
};

const HTTP = {
  ...SINK,
  url: "Dirección del servidor: https, o http en esta máquina.",
  username: "Usuario para la autenticación HTTP Basic, o de InfluxDB 1.",
  headers: "Cabeceras de cada petición. Pueden contener secretos.",
};

/** The descriptions of configuration keys, by form. The English ones come from the node. */
export const keyHints: typeof French = {
  queues: {
    share: "Permite consumir la cola también suscribiéndose a $share/NAME/FILTER, por ejemplo con Node-RED.",
  },
  bridges: {
    ...SERVER,
    protocol: "Versión de MQTT: 5.0, 3.1.1 o 3.1. Si el broker remoto rechaza 5.0, Relais usa 3.1.1.",
    "client-id": "ID de cliente en el broker remoto. Si falta, Relais elige uno y lo conserva.",
    "clean-session": "Si se activa, el broker remoto no guarda mensajes mientras el puente está desconectado.",
    "try-private": "En MQTT 3, indica al broker remoto que es un puente, para que no devuelva los mensajes. Si lo rechaza, Relais prescinde de ello.",
    "keep-alive": "Intervalo de keep alive, de 5 a 65535 segundos.",
    "max-inflight": "Mensajes sin confirmar en cada sentido, de 1 a 1024. Por defecto 20, pero sin `rate` se envían a un broker MQTT 5 tantos como acepte. En MQTT 3, Mosquitto descarta sin avisar los mensajes de QoS 2 que superan su max_inflight_messages.",
    "packet-bytes":
      "Tamaño máximo de paquete que acepta el broker remoto. Relais rechaza los paquetes mayores. En MQTT 5, el propio broker puede anunciarlo.",
    "state-topic": "Topic del broker remoto que retiene 1 mientras el puente está conectado, y 0 si no.",
    "outgoing-retain": "Si se desactiva, los mensajes salientes nunca llevan el indicador retain.",
    rate: "Mensajes salientes por segundo, hasta 1000000. 0: sin límite.",
    alpn: "Protocolo que se anuncia en la negociación TLS de mqtts, como x-amzn-mqtt-ca.",
    "check-host-name":
      "Si se desactiva, Relais acepta cualquier certificado de una CA de confianza, incluso el de otro host.",
  },
  webhooks: {
    ...HTTP,
    tenant: "Limita el webhook a los clientes y mensajes de este inquilino. Los filtros y las peticiones usan entonces sus propios nombres, sin el punto de montaje.",
    "batch-events": "Eventos por petición, de 1 a 10000.",
    "batch-time": "Tiempo de espera de más eventos antes de enviar un lote, hasta 1 minuto.",
    "queue-events": "Eventos en memoria, de 1 a 1000000, hasta 64 MiB. Los mensajes QoS 1 y 2 se guardan y no cuentan.",
    timeout: "Tiempo de espera de una respuesta, de 10 ms a 1 minuto.",
    attempts: "Intentos de enviar un lote antes de apartar sus eventos, hasta 100. 0: hasta lograrlo.",
    "retry-wait": "Espera antes del segundo intento, de 1 ms a 1 minuto. Se duplica con cada intento, hasta un minuto.",
  },
  listeners: {
    "allow-local-anonymous": "Acepta clientes locales sin nombre de usuario, aunque los demás lo necesiten. No tiene efecto con proxy-protocol. --lan lo activa.",
    path: "Ruta de la URL, para los transportes WebSocket. Por defecto: /mqtt.",
    "max-connections": "Conexiones simultáneas. Relais cierra las demás de inmediato.",
    "connection-rate": "Conexiones nuevas por segundo. Relais cierra las demás de inmediato. 0: sin límite.",
    "payload-bytes": "Tamaño máximo del contenido en este puerto. 0: usa limits.payload-bytes.",
    "connect-timeout": "Plazo total para la cabecera PROXY, WebSocket y CONNECT. Con TLS, termina con el ClientHello.",
    "proxy-protocol": "Espera una cabecera del protocolo PROXY (versión 1 o 2) al inicio de cada conexión.",
    "trusted-proxies": "Direcciones o redes de los proxies en cuyas cabeceras PROXY y X-Forwarded-For confía Relais. Con proxy-protocol, cierra las demás conexiones, y confía en el bucle local si la lista está vacía.",
    "allowed-origins": "Sitios que pueden conectarse desde un navegador, como https://example.com. El propio puerto, el panel y el bucle local se admiten siempre. * admite todos.",
    acknowledge: "Nivel de confirmación en este puerto. Por defecto: mqtt.acknowledge.",
    "any-path": "Acepta clientes WebSocket en cualquier ruta de URL.",
    "socket-domain": "Solo escucha en esta versión de IP.",
    "bind-interface": "Solo escucha en esta interfaz de red, como wg0. Requiere Linux.",
    "user-sources": "Fuentes de usuarios válidas en este puerto: all, o users y nombres de secciones de authentication, como jwt. Con [], ignora nombres de usuario y contraseñas.",
    "allow-remote-anonymous": "Indica si el acceso sin nombre de usuario vale también para los clientes no locales.",
    "handshake-timeout": "Plazo entre la respuesta al ClientHello de TLS y CONNECT.",
    "proxy-tls": "Lo que la cabecera PROXY debe indicar sobre TLS.",
    "tenants-only": "Rechaza los clientes que no pertenecen a ningún inquilino.",
    "use-username-as-client-id": "Sustituye el ID de cliente por el nombre de usuario y rechaza los clientes que no lo tienen.",
    "only-when-ready": "En un clúster, cierra el puerto mientras el nodo se drena o no está listo, para que un balanceador pruebe otro nodo de inmediato.",
    "tls-record-bytes": "Con TLS, Relais agrupa los paquetes en registros de hasta este tamaño, de 256 a 16KiB. Los módems celulares necesitan el valor predeterminado.",
    "tls.ca":
      "Archivo con las autoridades de certificación (CA) de los certificados de cliente. Relais también busca ahí sus propios certificados intermedios.",
    "tls.ca-directory": "Directorio con más certificados de CA, preparado con openssl rehash.",
    "tls.client-certificate": "Indica si los clientes necesitan un certificado.",
    "tls.versions": "Versiones de TLS: 1.2, 1.3.",
    "tls.ciphers": "Conjuntos de cifrado, por su nombre de OpenSSL o IANA. Una versión de TLS sin ninguno indicado ofrece todos los que tienen secreto hacia adelante.",
    "tls.username-from": "Parte del certificado de cliente que pasa a ser el nombre de usuario: ninguna, el nombre común, el primer nombre alternativo de tipo DNS, URI o correo, o el sujeto entero. Entre varios nombres comunes, cn toma el último y first-cn el primero.",
    "tls.crl": "Listas de certificados revocados (CRL), en archivos PEM o DER. Si hay alguna, cada CA de un certificado de cliente necesita una lista vigente que no lo contenga.",
  },
  "sinks.http": HTTP,
  "sinks.influxdb": {
    ...HTTP,
    "retention-policy": "Por defecto: la política de retención de la base de datos.",
    measurement: "Nombre de la medición. {rule} representa el nombre de la regla.",
    separator: "Sustituye todo salvo letras, cifras y _ en los nombres de etiquetas y campos, como exige QuestDB. Por defecto, los nombres no cambian.",
  },
  "sinks.kafka": {
    ...SINK,
    url: "Dirección del servidor: kafka://HOST:PUERTO, o kafkas:// para TLS.",
    topic: "Topic en Kafka.",
    partition: "Lo que determina la partición, como {site}. Un número indica la partición. Si falta, decide la clave.",
    sasl: "Cómo comprueba Kafka la contraseña.",
  },
  "sinks.rabbitmq": {
    ...SINK,
    url: "Dirección del servidor: amqp://HOST:PUERTO, o amqps:// para TLS.",
    dot: "Lo que sustituye a un punto del topic en la clave de enrutamiento, como %2E. Si falta, el nivel v1.2 son dos palabras.",
  },
  "sinks.redis": {
    ...SINK,
    url: "Dirección del servidor: redis://HOST:PUERTO, o rediss:// para TLS.",
    stream: "Flujo en Redis. Puede contener los niveles con nombre de la regla, {topic}, {client} y {rule}.",
  },
  "sinks.mysql": {
    ...SINK,
    url: "Dirección del servidor: mysql://HOST:PUERTO.",
    database: "Base de datos de las tablas.",
  },
  "sinks.postgresql": {
    ...SINK,
    url: "Dirección del servidor: postgresql://HOST:PUERTO.",
    database: "Base de datos.",
    schema: "Esquema de las tablas.",
  },
};
