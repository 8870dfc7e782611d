/** Starts itself as workers with various roles, one after the other. */
const { once } = require('node:events');
const { text } = require('node:stream/consumers');
const threads = require('node:worker_threads');

const { Worker, parentPort, workerData } = threads;
const roles = {
  facts() {
    const { isMainThread, threadId } = threads;
    const facts = [isMainThread, threadId, process.argv.slice(2), process.env.OWN, threads.getEnvironmentData('key')];
    parentPort.postMessage([...facts, typeof globalThis.ofMain]);
    process.exitCode = 3;
  },
  echo: () => parentPort.on('message', (value) => parentPort.postMessage(value + 1)),
  throws: () => setTimeout(() => Promise.reject(Object.assign(new RangeError('failed'), { code: 'OWN' }))),
  exits: () => process.exit(5),
  writesAfterExit() {
    try {
      process.exit(6);
    } finally {
      console.log('too late');
    }
  },
  shares: () => (process.env.FROM_WORKER = 'shared'),
  pipes: () => process.stdin.pipe(process.stdout),
  idles: () => setInterval(() => {}, 1000),
  notifies() {
    setImmediate(() => {
      Atomics.store(workerData.cells, 0, typeof globalThis.ofMain === 'undefined' ? 1 : 2);
      Atomics.notify(workerData.cells, 0);
    });
  },
  async notifiesAfterAwait() {
    await new Promise(setImmediate);
    await Promise.resolve();
    roles.notifies();
  },
};
const start = (role, options, data) => new Worker(__filename, { workerData: { role, ...data }, ...options });
const outcome = (worker) =>
  new Promise((resolve) => {
    const events = [];
    // On a busy host, the first message can overtake this event.
    worker.on('online', () => events.unshift('online')).on('message', (value) => events.push(value));
    worker.on('error', ({ name, code }) => events.push(name, code)).on('exit', (code) => resolve([...events, code]));
  }).then((events) => console.log(JSON.stringify(events)));
const makeCells = () => new Int32Array(new SharedArrayBuffer(4));

async function main() {
  globalThis.ofMain = true;
  threads.setEnvironmentData('key', 'value');
  await outcome(start('facts', { argv: [1], env: { OWN: 'own' } }));
  await outcome(start('throws'));
  await outcome(start('exits'));
  await outcome(start('writesAfterExit'));
  await outcome(start('shares', { env: threads.SHARE_ENV }));
  console.log(process.env.FROM_WORKER);
  await outcome(new Worker("require('node:worker_threads').parentPort.postMessage('evaluated')", { eval: true }));

  const echo = start('echo');
  echo.postMessage(1);
  console.log(await once(echo, 'message'), await echo.terminate(), echo.threadId);
  const pipes = start('pipes', { stdin: true, stdout: true });
  pipes.stdin.end('piped');
  console.log(await text(pipes.stdout));

  const { port1, port2 } = new MessageChannel();
  port1.on('message', () => {});
  await Promise.all([once(port1, 'close'), start('idles', { transferList: [port2] }, { port2 }).terminate()]);
  console.log('closed by a worker that never started');

  const cells = makeCells();
  const notifier = start('notifies', {}, { cells });
  const { value } = Atomics.waitAsync(cells, 0, 0);
  const alive = setInterval(() => {}, 1000);
  console.log(await value, cells[0], await Atomics.waitAsync(cells, 0, 1, 5).value, Atomics.wait(cells, 0, 1, 5));
  clearInterval(alive);
  await notifier.terminate();

  const order = [];
  const blocking = makeCells();
  start('notifies', {}, { cells: blocking });
  process.nextTick(() => order.push('tick'));
  queueMicrotask(() => order.push('job'));
  Atomics.wait(blocking, 0, 0, 5000);
  order.push(`woken by ${blocking[0]}`);
  await new Promise(setImmediate);
  console.log(order);

  setImmediate(() => {
    const last = makeCells();
    start('notifiesAfterAwait', {}, { cells: last });
    Atomics.wait(last, 0, 0);
    console.log(last[0]);
    start('idles').unref();
  });
}

if (threads.isMainThread) main();
else roles[workerData.role]();
