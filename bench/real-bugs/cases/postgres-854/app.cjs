const postgres = require('postgres');

const sql = postgres('postgres://postgres@db/postgres', {
  max: 2,
  connect_timeout: 3,
  keep_alive: 2,
  backoff: 1,
  // Both versions have another bug: a connection error during the type query is an unhandled rejection.
  fetch_types: false,
});

async function readSetting(name) {
  const [row] = await sql`select current_setting(${name}) as value`;
  return row.value;
}
const readSettings = () => Promise.all(['timezone', 'work_mem', 'search_path'].map(readSetting));

setInterval(() => orrery.operation({ f: 'read' }, readSettings).catch((error) => console.log(error.message)), 2000);
