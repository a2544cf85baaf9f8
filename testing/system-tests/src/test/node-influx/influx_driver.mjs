// Writes and reads a point for InfluxClientsTest. Usage: influx_driver.mjs PORT API_KEY
import Influx from "influx";

const [port, password] = process.argv.slice(2);
const client = new Influx.InfluxDB({ host: "127.0.0.1", port: Number(port), username: "any", password, database: "home" });

await client.createDatabase("home");
console.log(String(await client.getDatabaseNames()));
await client.writePoints([{ measurement: "climate", tags: { room: "hall" }, fields: { temp: 21.5, on: true } }]);
for (const row of await client.query("SELECT * FROM climate")) {
  console.log(row.room, String(row.temp), String(row.on));
}
