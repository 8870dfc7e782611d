const Client = require('pg/lib/client');
const Pool = require('pg-pool');

const pool = new Pool({ host: 'db', user: 'postgres', connectionTimeoutMillis: 2000, query_timeout: 2000 }, Client);
const log = (error) => console.log(error.message);
pool.on('error', log);

const readTime = async () => (await pool.query('select now()')).rows[0];

setInterval(() => orrery.operation({ f: 'read' }, readTime).catch(log), 1000);
