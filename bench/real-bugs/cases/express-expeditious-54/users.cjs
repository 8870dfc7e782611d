const { get } = require('node:http');
const { json } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');

const REPORTS = ['sales', 'stock'];
const log = (error) => console.log(error.message);

async function read(name) {
  const response = await new Promise((resolve, reject) => {
    get(`http://server/reports/${name}`, { agent: false, signal: AbortSignal.timeout(2000) }, resolve).on(
      'error',
      reject,
    );
  });
  return json(response);
}

async function browse() {
  for (;;) {
    await sleep(Math.random() * 3000);
    const name = REPORTS[Math.floor(Math.random() * REPORTS.length)];
    await orrery.operation({ f: 'read' }, () => read(name)).catch(log);
  }
}

for (let user = 0; user < 3; user++) browse();
