// Runs the statements of script.json, each in its time slot, and prints the results as JSON.
const { Client } = require('pg');
const { slot, steps } = JSON.parse(require('node:fs').readFileSync(`${__dirname}/script.json`, 'utf8'));

const sessions = new Map();

/** A session is named `database`, `database/user` or `database/user/anything`. The last part `tls` requires TLS. */
async function connect(name) {
  const [database, user = 'postgres', label] = name.split('/');
  const client = new Client({ host: 'db', user, database, ssl: label === 'tls' }).on('error', () =>
    sessions.delete(name),
  );
  client.on('notification', ({ channel }) => console.log(JSON.stringify({ notified: channel })));
  await client.connect();
  return client;
}

async function run({ sql, session = 'postgres', prepared, values }, step) {
  if (!sessions.has(session)) sessions.set(session, connect(session));
  const result = await (await sessions.get(session)).query({ text: sql, name: prepared, values }).then(
    (all) =>
      [all]
        .flat()
        .map(({ rows, rowCount }) => (rows.length > 0 ? rows : rowCount))
        .at(-1),
    ({ code, message }) => `${code} ${message}`,
  );
  console.log(JSON.stringify({ step, result }));
}

steps.forEach((step, i) => step.sql && setTimeout(() => run(step, i), (i + 1) * slot + 1000 - performance.now()));
