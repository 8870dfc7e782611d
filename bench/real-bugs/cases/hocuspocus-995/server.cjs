const { setTimeout: sleep } = require('node:timers/promises');
const { Server } = require('@hocuspocus/server');
const Redis = require('ioredis');
const Y = require('yjs');

const log = (error) => console.log(error.message);
const store = new Redis('redis://store', { maxRetriesPerRequest: null, keepAlive: 5000 }).on('error', log);
// The edits that this process has accepted. A crash can lose those that are not saved yet.
const accepted = new Set();

const server = new Server({
  port: 80,
  quiet: true,
  stopOnSignals: false,
  debounce: 1000,
  async onChange({ document }) {
    for (const line of document.getArray('lines')) accepted.add(line);
  },
  async onStoreDocument({ document, documentName }) {
    const state = Buffer.from(Y.encodeStateAsUpdate(document));
    // An upload to an object store takes about this long.
    await sleep(50 + Math.random() * 100);
    await store.set(documentName, state);
  },
  async onLoadDocument({ document, documentName }) {
    const state = await store.getBuffer(documentName);
    if (state) Y.applyUpdate(document, state);
    const lines = document.getArray('lines').toArray();
    const lost = [...accepted].filter((line) => !lines.includes(line));
    if (lost.length > 0) orrery.publish({ wrong: `the document opened without ${lost}` });
  },
});
void server.listen();
