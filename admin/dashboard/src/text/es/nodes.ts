import type { nodes as English } from "../en/nodes";

export const nodes: typeof English = {
  cluster: "Clúster",
  show: "Ver los nodos",
  ready: (ready, all) => `Nodos listos: ${ready} de ${all}.`,
  added: "Las cifras son de todo el clúster.",
  busiest: "Nodo con más carga",
  single: "Este nodo no forma parte de un clúster.",
  own: "sirve esta página",
  role: "Rol",
  clients: "Clientes",
  received: "Recibidos",
  sent: "Enviados",
  lag: "Retraso",
  replication: "Replicación",
  leaderChanges: "Cambios de líder",
  version: "Versión",
  uptime: "Tiempo activo",
  gone: "Este nodo está inaccesible. Arránquelo o compruebe la red. Se pondrá al día automáticamente.",
  meanings: "Glosario",
  roleMeans:
    "El líder ordena todos los cambios y los seguidores los aplican. Los clientes pueden conectarse a cualquier nodo.",
  lagMeans: "Cambios que el nodo aún no ha aplicado. Si el número no deja de crecer, el nodo es demasiado lento.",
  replicationMeans: "Tiempo que tarda el clúster en confirmar un cambio (percentil 99 de los últimos 10 segundos).",
  leaderChangesMeans:
    "Se cuentan desde el arranque del nodo. Si son frecuentes, la red falla o un nodo está sobrecargado.",
  tryTitle: "Probar un clúster",
  tryText: "Un clúster de tres nodos sigue funcionando si falla un nodo. Este comando arranca tres nodos en su equipo:",
  unreachable: (node) => `El nodo ${node} está inaccesible`,
  missing: (count, nodes) =>
    `${count === 1 ? `El nodo ${nodes} está inaccesible` : `Los nodos ${nodes} están inaccesibles`}. Las listas y las cifras pueden estar incompletas.`,
  noMajority: (node) => `El nodo ${node} no tiene cuórum: no puede comunicarse con la mayoría de los nodos.`,
  noLog: (node) => `El nodo ${node} no puede usar el registro del clúster.`,
  noLogMeans: "Rechaza clientes nuevos y cambios, y no confirma ningún mensaje que deba guardarse.",
  startLog: (log) => `Compruebe el servidor del registro (${log}) y la red. La alarma da los detalles.`,
  noMajorityMeans:
    "Rechaza clientes nuevos y cambios, y no confirma ningún mensaje que deba guardarse. Los mensajes guardados están a salvo.",
  startThem: (nodes) =>
    `Arranque los nodos caídos (${nodes}) o repare la red. Después, el clúster se recupera automáticamente.`,
  electing:
    "Los nodos están eligiendo un líder. Si tarda más de unos segundos, compruebe que se comunican por los dos puertos del clúster.",
  late: (nodes) => `Pueden faltar datos de ${nodes}.`,
  heap: (used, all) => `${used} de ${all} de heap en uso`,
  disk: "Disco",
  free: (free, all) => `${free} libres de ${all}`,
  drain: "Drenar",
  drainText:
    "El nodo traslada sus clientes a los demás nodos y no acepta conexiones hasta que lo reanude o lo reinicie.",
  resume: "Reanudar",
  transfer: "Promover a líder",
  removeText:
    "El nodo se quita del clúster de forma permanente. Si está en marcha, desconecta a sus clientes y se detiene.",
  removed: "Este nodo ha abandonado el clúster. Continúe en el panel de otro nodo.",
  removeOwn: "Este nodo sirve la página actual, así que tendrá que abrir el panel en otro nodo.",
  add: "Añadir nodo",
  addressHint: "La dirección con la que los demás nodos acceden al nuevo nodo. Déjela vacía si usa cluster.discovery.",
  voting: "Miembro con voto (cuenta para el cuórum)",
  startNew:
    "El nodo ya puede unirse. Configúrelo como los demás, pero con estos ajustes, y arránquelo con un directorio de datos vacío:",
  rebalance: {
    begin: "Reequilibrar",
    about: "El reequilibrio traslada clientes a un nodo que tiene pocos, por ejemplo tras un reinicio.",
    beginText: "Se desconectan 100 clientes por segundo, que vuelven a conectarse. Las sesiones persistentes no pierden mensajes de QoS 1 ni 2.",
    stop: "Detener el reequilibrio",
    stopText: "Los clientes restantes permanecen en su nodo actual.",
    running: (sent: number) => `Reequilibrando. Clientes trasladados: ${sent}.`,
    done: (sent: number) => `El último reequilibrio se completó. Clientes trasladados: ${sent}.`,
    ended: (why: string) => `El último reequilibrio se interrumpió: ${why}.`,
  },
  upgradePending:
    "Todos los nodos ejecutan la nueva versión. Algunas funciones no están disponibles hasta que finalice la actualización.",
  finalize: "Finalizar la actualización",
  finalizeText: "Las versiones anteriores ya no podrán funcionar en este clúster. No se puede deshacer.",
  states: {
    ready: "listo",
    starting: "arrancando",
    "no-quorum": "sin cuórum",
    draining: "drenando",
    gone: "caído",
  },
  roles: { single: "independiente", leader: "líder", follower: "seguidor", learner: "sin voto" },
  noLeader: "Sin líder",
  upToDate: "al día",
  behind: (changes) => `retraso: ${changes}`,
  twoNodes: "Un clúster de dos nodos no tolera ningún fallo.",
  twoNodesMeans:
    "El cuórum requiere ambos nodos: si uno se detiene, el otro rechaza nuevos clientes y cambios. Añada un tercer nodo con voto.",
};
