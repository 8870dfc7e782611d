// A store with one number, and clients whose updates are 20 ms apart, so that they overlap only if one is late.
const http = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');

const call = (path) =>
  new Promise((resolve) => http.get(`http://store${path}`, (response) => response.on('data', resolve)));

function store() {
  let total = 0;
  const respond = ({ url }, response) => {
    const [, verb, value] = url.split('/');
    if (verb === 'set') total = Number(value);
    if (verb === 'add') total++;
    orrery.publish({ total });
    response.end(String(total));
  };
  http.createServer(respond).listen(80);
}

async function client(offset, update) {
  let slowest = 0;
  for (let round = 1; round <= 10; round++) {
    await sleep(300 * round + offset - performance.now());
    const began = performance.now();
    await update();
    slowest = Math.max(slowest, performance.now() - began);
    orrery.publish({ slowest });
  }
}

const updates = { racy: async () => call(`/set/${Number(await call('/get')) + 1}`), atomic: () => call('/add') };
const [role, offset] = process.argv.slice(2);
if (role === 'store') store();
else void client(Number(offset), updates[role]);
