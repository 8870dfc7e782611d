const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');
const { Mutex } = require('redis-semaphore');

// Only the owner of the lock can save, so a worker that has lost it cannot overwrite another's entry.
const SAVE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('set', KEYS[2], ARGV[2])";
const [workMs, idleMs] = process.argv.slice(2).map(Number);
const log = (error) => console.log(error.message);
const redis = new Redis('redis://store', { maxRetriesPerRequest: null, keepAlive: 5000 }).on('error', log);

async function append(entry) {
  const mutex = new Mutex(redis, 'report', { lockTimeout: 2000, retryInterval: 250, onLockLost: log });
  await mutex.acquire();
  try {
    const entries = JSON.parse((await redis.get('report')) ?? '[]');
    await sleep(workMs);
    const saved = await redis.eval(
      SAVE,
      2,
      'mutex:report',
      'report',
      mutex.identifier,
      JSON.stringify([...entries, entry]),
    );
    if (!saved) throw new Error('the lock was lost');
  } finally {
    await mutex.release();
  }
}

async function main() {
  for (;;) {
    await sleep(idleMs);
    const entry = randomUUID();
    await orrery.operation({ f: 'write', input: entry }, () => append(entry)).catch(log);
  }
}
void main();
