const { setTimeout: sleep } = require('node:timers/promises');
const { io } = require('socket.io-client');

const socket = io('http://hub', { transports: ['websocket'], timeout: 5000 });

async function main() {
  for (let id = 1; ; id++) {
    await sleep(1000);
    await orrery
      .operation({ f: 'write', input: id }, () => socket.emitWithAck('reading', id))
      .catch((error) => console.log(error.message));
  }
}
void main();
