/** Prints the store that each kind of callback sees. */
const { AsyncLocalStorage, createHook } = require('node:async_hooks');
const { Readable } = require('node:stream');

const storage = new AsyncLocalStorage();
const seen = {};
const note = (name) => () => void (seen[name] = storage.getStore() ?? null);
storage.run('kept', () => {
  setTimeout(note('timer'), 1);
  process.nextTick(note('tick'));
  Promise.resolve().then(note('promise'));
  Readable.from([]).on('end', note('stream')).resume();
  const { port1, port2 } = new MessageChannel();
  port1.once('message', note('port'));
  port2.postMessage(1);
  setTimeout(() => {
    throw new Error('expected');
  }, 2);
});
process.on('uncaughtException', note('uncaught'));
setTimeout(() => storage.enterWith('entered'), 3);
setTimeout(note('later'), 20);

const ids = new Set();
createHook({
  init: (id, type) => type === 'Immediate' && ids.add(id),
  destroy: (id) => ids.has(id) && (seen.destroyed = true),
}).enable();
setImmediate(() => {});
process.on('exit', () => console.log(JSON.stringify(Object.entries(seen).sort())));
