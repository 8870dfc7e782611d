const { rmSync } = require('node:fs');
const { JsonlDB } = require('@alcalzone/jsonl-db');

const FILE = 'data/home.jsonl';
// These were registered before the run, and are never changed or deleted.
const DEVICES = ['lamp', 'door', 'fan'];

// The package writes in the background, and reports a disk error in no other way.
process.on('unhandledRejection', (error) => {
  console.log(error.message);
  process.exit(1);
});

async function main() {
  // No other process uses the file, so a lock can only be left over from the last start.
  rmSync(`${FILE}.lock`, { recursive: true, force: true });
  const db = new JsonlDB(FILE, { ignoreReadErrors: true, autoCompress: { intervalMs: 10_000 } });
  await db.open();

  async function record() {
    const missing = DEVICES.filter((name) => !db.has(`device:${name}`));
    if (missing.length > 0) orrery.publish({ wrong: `${missing.length} of ${DEVICES.length} devices are missing` });
    for (const name of DEVICES) db.set(`seen:${name}`, Date.now());
  }

  setInterval(() => orrery.operation({ f: 'record' }, record), 1000);
}

main();
