// Logs in with the TLS settings of its arguments at the given times, and prints the results.
const { Client } = require('pg');

const [ssl, ...times] = process.argv.slice(2).map((text) => JSON.parse(text));
for (const time of times)
  setTimeout(() => {
    const client = new Client({ host: 'db', user: 'postgres', ssl }).on('error', () => {});
    client.connect().then(
      () => console.log('connected'),
      (error) => console.log(error.code ?? error.message),
    );
  }, time);
