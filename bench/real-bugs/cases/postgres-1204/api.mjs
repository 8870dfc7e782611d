import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import postgres from 'postgres';

const sql = postgres('postgres://postgres@db/postgres', { max: 3, connect_timeout: 3 });
// The affected version has another bug: it throws from a timer when it writes to a closed connection.
process.on('uncaughtException', (error) => console.log(error.message));

const screenForFraud = () => sleep(50 + Math.random() * 100);

const transfer = (id) =>
  sql.begin(async (transaction) => {
    await transaction`insert into ledger values (${id}, 'payer', -5)`;
    await screenForFraud();
    await transaction`insert into ledger values (${id}, 'payee', 5)`;
  });

createServer((request, response) => {
  transfer(request.url).then(
    () => response.end(),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(80);
