import type { Destroys } from "../en/operator";

const destroys: Destroys = {
  sessions: "sesiones y sus mensajes en cola",
  owners: "propietarios de las sesiones",
  subscriptions: "suscripciones",
  queues: "colas y sus mensajes",
  retained: "mensajes retenidos",
  delayed: "mensajes aplazados",
  setAside: "mensajes apartados",
  blocking: "mensajes que bloquean el historial o la republicación",
  points: "valores de las bases de datos (al sobrescribirlos)",
  devices: "dispositivos descubiertos o personalizados con sus mosaicos, alarmas y reglas de datos automáticas sin uso",
  ignored: "la lista de dispositivos ignorados",
  activity: "la actividad pasada de los dispositivos",
  boards: "tableros y sus enlaces",
  bans: "bloqueos",
  traces: "trazas",
  topicMetrics: "métricas por topic",
  slow: "la lista de suscriptores lentos",
};

export const operatorDestroys = `Puede eliminar o sobrescribir: ${Object.values(destroys).join("; ")}`;
