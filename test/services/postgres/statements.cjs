// Runs its arguments as statements, 100 ms apart, and prints the result or the error code of each.
const { setTimeout: sleep } = require('node:timers/promises');
const { Client } = require('pg');

const client = new Client({ host: 'db', user: 'postgres' }).on('error', () => {});
client.connect().then(async () => {
  for (const sql of process.argv.slice(2)) {
    console.log(
      await client.query(sql).then(
        ({ command }) => command,
        ({ code }) => code ?? 'closed',
      ),
    );
    await sleep(100);
  }
});
