// Prints the paths that PostgreSQL shows.
const { Client } = require('pg');

const QUERIES = [
  'show all',
  'show hba_file',
  'table pg_file_settings',
  "select upper(current_setting('data_directory'))",
  "select upper(sourcefile) from pg_settings where name = 'port'",
  "select setting::int from pg_show_all_settings() where name = 'data_directory'",
];

const client = new Client({ host: 'db', user: 'postgres' });
client.connect().then(async () => {
  for (const sql of QUERIES) {
    const text = JSON.stringify(await client.query(sql).catch(String));
    console.log(/orrery-pg/i.test(text), /\/var\/lib\/postgresql\/data/i.test(text));
  }
  await client.end();
});
