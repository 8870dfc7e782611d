const { randomUUID } = require('node:crypto');
const { setTimeout: sleep } = require('node:timers/promises');
const { HocuspocusProvider, HocuspocusProviderWebsocket } = require('@hocuspocus/provider');
const WebSocket = require('ws');

const log = (error) => console.log(error.message);

const until = (provider, event, isDone) =>
  new Promise((resolve, reject) => {
    const listener = () => {
      if (!isDone()) return;
      clearTimeout(timer);
      provider.off(event, listener);
      resolve();
    };
    const timer = setTimeout(() => reject(new Error(`no ${event} event`)), 3000);
    provider.on(event, listener);
  });

// ws emits an error if it is closed while it connects, after the provider has removed its listeners.
class Socket extends WebSocket {
  constructor(url) {
    super(url);
    this.on('error', log);
  }
}

async function visit() {
  const socket = new HocuspocusProviderWebsocket({ url: 'ws://server', WebSocketPolyfill: Socket });
  const provider = new HocuspocusProvider({ name: 'minutes', websocketProvider: socket, awareness: null });
  provider.attach();
  try {
    await until(provider, 'synced', () => provider.isSynced);
    for (let left = 1 + Math.floor(Math.random() * 3); left > 0; left--) {
      await sleep(Math.random() * 1500);
      const line = randomUUID().slice(0, 8);
      await orrery.operation({ f: 'edit', input: line }, () => {
        provider.document.getArray('lines').push([line]);
        return until(provider, 'unsyncedChanges', () => !provider.hasUnsyncedChanges);
      });
    }
  } finally {
    provider.destroy();
    socket.destroy();
  }
}

async function editor() {
  for (;;) {
    await sleep(Math.random() * 2500);
    await visit().catch(log);
  }
}
for (let i = 0; i < 2; i++) void editor();
