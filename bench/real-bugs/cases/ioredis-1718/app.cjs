const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store', { keepAlive: 5000, maxRetriesPerRequest: null }).on('error', log);

async function work() {
  for (;;) {
    await orrery.operation({ f: 'poll' }, () => store.blpop('tasks', 1)).catch(log);
    await sleep(10);
  }
}
work();
