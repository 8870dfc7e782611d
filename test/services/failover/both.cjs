// Runs its second argument on the standby, and later its first on the primary. Both connections stay open.
const { Client } = require('pg');

async function query(host, sql) {
  const client = new Client({ host, user: 'postgres' });
  await client.connect();
  await client.query(sql);
}

setTimeout(query, 500, 'db-standby', process.argv[3]);
setTimeout(query, 1500, 'db', process.argv[2]);
