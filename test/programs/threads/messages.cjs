/** Uses ports and broadcast channels within one thread. */
const { once } = require('node:events');
const { BroadcastChannel, MessageChannel, receiveMessageOnPort, isMainThread } = require('node:worker_threads');

const failure = (attempt) => {
  try {
    attempt();
  } catch (error) {
    return error.name;
  }
};

async function main() {
  const { port1, port2 } = new MessageChannel();
  const value = { map: new Map([[1, new Set([2n])]]), date: new Date(0), bytes: Uint16Array.of(1, 2), error: /a/g };
  value.self = value;
  port1.postMessage(value, [value.bytes.buffer]);
  console.log(isMainThread, value.bytes.length, receiveMessageOnPort(port2), receiveMessageOnPort(port2));

  const inner = new MessageChannel();
  inner.port1.postMessage('queued before the transfer');
  console.log([() => port1.postMessage(() => {}), () => port1.postMessage(0, [port1])].map(failure));
  port1.postMessage({ deep: [inner.port2] }, { transfer: [inner.port2] });
  const event = await new Promise((resolve) => (port2.onmessage = resolve));
  console.log(event.ports[0] === event.data.deep[0], event.ports[0] instanceof MessagePort);
  console.log(await once(event.ports[0], 'message'));
  port1.close();
  await once(port2, 'close');

  const [sender, ...receivers] = [1, 2, 3].map(() => new BroadcastChannel('news'));
  sender.postMessage({ n: 1 });
  const events = await Promise.all(receivers.map((one) => new Promise((resolve) => (one.onmessage = resolve))));
  console.log(events[0].data, events[0].data === events[1].data);
  for (const channel of [sender, ...receivers]) channel.close();
}

main().then(() => console.log('done'));
