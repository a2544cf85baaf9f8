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
  received: "Recibidos/s",
  sent: "Enviados/s",
  lag: "Retraso",
  replication: "Replicación",
  leaderChanges: "Cambios de líder",
  version: "Versión",
  uptime: "Tiempo activo",
  gone: "Este nodo no responde. Arránquelo o compruebe la red. Se pondrá al día por sí solo.",
  meanings: "Qué significan las columnas",
  roleMeans:
    "El líder ordena todos los cambios y los seguidores los aplican. Los clientes pueden usar cualquier nodo.",
  lagMeans: "Cambios que el nodo aún no ha aplicado. Si el número no deja de crecer, el nodo es demasiado lento.",
  replicationMeans:
    "Tiempo hasta que el clúster guarda un cambio. En los últimos 10 segundos, el 99 % de los cambios fueron más rápidos.",
  leaderChangesMeans:
    "Se cuentan desde el arranque del nodo. Si son frecuentes, la red falla o un nodo está sobrecargado.",
  tryTitle: "Probar un clúster",
  tryText: "Tres nodos siguen funcionando si uno de ellos falla. Este comando arranca tres en su equipo:",
  missing: (nodes) => `No hay respuesta de ${nodes}. Las listas y las cifras pueden estar incompletas.`,
  noMajority: (node) => `El nodo ${node} no puede comunicarse con la mayoría del clúster.`,
  noLog: (node) => `El nodo ${node} no puede usar el registro del clúster.`,
  noLogMeans: "Rechaza clientes nuevos y cambios, y no confirma ningún mensaje que deba guardarse.",
  startLog: (log) => `Compruebe el servidor del registro (${log}) y la red. La alarma da los detalles.`,
  noMajorityMeans:
    "Rechaza clientes nuevos y cambios, y no confirma ningún mensaje que deba guardarse. Los mensajes guardados están a salvo.",
  startThem: (nodes) =>
    `Arranque los nodos ausentes (${nodes}) o repare la red. Después, el clúster continuará por sí solo.`,
  electing:
    "Los nodos están eligiendo un líder. Si tarda más de unos segundos, compruebe que se comunican por los dos puertos del clúster.",
  states: {
    ready: "listo",
    starting: "arrancando",
    "no-quorum": "sin cuórum",
    draining: "vaciándose",
    gone: "ausente",
  },
  roles: { single: "único", leader: "líder", follower: "seguidor", learner: "aprendiz" },
};
