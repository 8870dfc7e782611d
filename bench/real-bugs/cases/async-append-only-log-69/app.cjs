const { randomUUID } = require('node:crypto');
const { rmSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { promisify } = require('node:util');
const Log = require('async-append-only-log');

const KEPT = 5;

// The package throws from callbacks if the disk fails or a file is torn. The history is then started afresh.
process.on('uncaughtException', (error) => {
  console.log(error.message);
  rmSync('data', { recursive: true, force: true });
  process.exit(1);
});

const codec = { encode: JSON.stringify, decode: (buffer) => JSON.parse(buffer.toString()) };
const log = Log('data/history.log', { blockSize: 1024, codec });
const [append, del, drain, compact] = [log.append, log.del, log.onDrain, log.compact].map((one) => promisify(one));

async function readAll() {
  await drain();
  const records = [];
  await new Promise((end) => log.stream({}).pipe({ paused: false, write: (record) => records.push(record), end }));
  return records.filter(({ value }) => value);
}

/** Stores a few messages, and from time to time removes all but the latest. */
async function store() {
  for (let count = 0; count < 4; count++) await append({ id: randomUUID(), text: 'Hello, world! '.repeat(4) });
  const records = await readAll();
  const ids = records.map(({ value }) => value.id);
  const twice = ids.find((id, index) => ids.indexOf(id) !== index);
  if (twice) orrery.publish({ wrong: `the log has a message twice: ${twice}` });
  if (records.length < 25) return;
  for (const { offset } of records.slice(0, -KEPT)) await del(offset);
  await compact();
}

async function main() {
  await drain();
  for (;;) {
    await orrery.operation({ f: 'store' }, store);
    await sleep(1000);
  }
}

main();
