const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const lockfile = require('lockfile');

const lock = promisify(lockfile.lock);
const unlock = promisify(lockfile.unlock);
const LOCK = 'cache.lock';
const STALE_MS = 2000;
let holders = 0;

async function install(batchStart) {
  await lock(LOCK, { stale: STALE_MS, wait: 5000 });
  // In a batch that takes longer, a holder's lock may have expired.
  if (++holders > 1 && Date.now() - batchStart < STALE_MS) orrery.publish({ wrong: 'two tasks hold the lock' });
  await sleep(150);
  holders--;
  await unlock(LOCK);
}

async function main() {
  for (;;) {
    const start = Date.now();
    const batch = ['parser', 'linter', 'bundler'].map((name) =>
      orrery
        .operation({ f: 'install', input: name }, () => install(start))
        .catch((error) => console.log(error.message)),
    );
    await Promise.all(batch);
    await sleep(300);
  }
}
void main();
