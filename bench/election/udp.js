/** The bundled election class as a program, with UDP and files. */
import dgram from 'node:dgram';
import fs from 'node:fs/promises';
import { Elector } from '../../scenarios/async/elector.ts';

const id = process.env.HOSTNAME;
const peers = ['a', 'b', 'c'].filter((name) => name !== id);
const socket = dgram.createSocket('udp4').bind(9000);
const post = (to, packet) => socket.send(JSON.stringify({ ...packet, from: id }), 9000, to, () => {});
const waiting = new Map();

function request(to, method, body) {
  const call = Math.random().toString(36);
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('timeout')), 500);
    waiting.set(call, (reply) => resolve(reply, clearTimeout(timer)));
    post(to, { call, method, body });
  }).finally(() => waiting.delete(call));
}

async function replace(file, value) {
  await fs.writeFile(`${file}.tmp`, JSON.stringify(value), { flush: true });
  await fs.rename(`${file}.tmp`, file);
  const folder = await fs.open('.', 'r');
  await folder.sync();
  await folder.close();
}

let writes = Promise.resolve();
const storage = {
  get: (key) => fs.readFile(key, 'utf8').then(JSON.parse, () => undefined),
  put: (key, value) => (writes = writes.then(() => replace(key, value))),
};

const elector = new Elector({ id, peers, request, storage, rechecksTerm: true });
await elector.load();
for (const field of ['term', 'leads']) {
  let value = elector[field];
  const set = (next) => globalThis.orrery.publish({ [field]: (value = next) });
  Object.defineProperty(elector, field, { get: () => value, set });
  set(value);
}
socket.on('message', async (bytes) => {
  const { call, method, body, from } = JSON.parse(String(bytes));
  if (method === undefined) waiting.get(call)?.(body);
  else post(from, { call, body: await elector[method](body) });
});
await elector.run();
