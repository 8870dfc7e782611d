// A node for the echo, unique-ids and broadcast workloads. Its argument selects a bug.
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';

const mode = process.argv[2];
const bootedAt = process.hrtime.bigint();
const seen = new Set();
const unacknowledged = new Map();
const callbacks = new Map();
const lastNumber = new Map();
let id;
let peers;
let neighbours = [];
let nextId = 0;

const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));
const call = (dest, body, callback) => {
  callbacks.set(++nextId, callback);
  send(dest, { ...body, msg_id: nextId });
};

function spread(message, from) {
  if (seen.has(message) && mode !== 'no-dedup') return;
  seen.add(message);
  for (const peer of neighbours.filter((one) => one !== from)) {
    const gossip = () => call(peer, { type: 'gossip', message }, () => unacknowledged.delete(`${peer} ${message}`));
    if (mode !== 'no-retry') unacknowledged.set(`${peer} ${message}`, gossip);
    gossip();
  }
}

const poll = () => call('lin-kv', { type: 'read', key: 'k' }, poll);
const sendBacklog = (left) =>
  left === 0 ? console.error('backlog sent') : call(peers[0], { type: 'item', left }, () => sendBacklog(left - 1));

async function sendForever(peer) {
  for (;;) await send(peer, { type: 'again' });
}

const handlers = {
  init({ node_id, node_ids }) {
    id = node_id;
    peers = node_ids.filter((one) => one !== id);
    console.error(`${id} of ${node_ids} booted at ${bootedAt}`);
    if (mode === 'mute') return undefined;
    if (mode === 'text-reply-id') return { in_reply_to: '1' };
    if (mode === 'busy-poll' || mode === 'busy-poll-wrong') poll();
    if (mode === 'ping-pong') for (const peer of [...peers, ...peers, ...peers, ...peers]) send(peer, { type: 'ping' });
    if (mode === 'ordered') setInterval(() => [1, 2, 3].map(() => send(peers[0], { type: 'data', n: ++nextId })), 20);
    if (mode === 'backlog') sendBacklog(2_000);
    if (mode === 'self') send(id, { type: 'note', at: Date.now() });
    return {};
  },
  echo({ echo, msg_id }, src) {
    if (mode === 'throw') throw new TypeError('the handler is broken');
    if (mode === 'exit') process.exit(0);
    if (mode === 'log') console.log('got a request');
    if (mode === 'stranger') send('n9', { type: 'hello' });
    if (mode === 'burst') for (let i = 0; i < 20_000; i++) send(peers[0], { type: 'again' });
    if (mode === 'endless') for (;;) send(peers[0], { type: 'again' });
    if (mode === 'endless-jobs') for (const peer of peers) sendForever(peer).catch(console.error);
    if (mode === 'endless-writes') for (;;) writeSync(1, `{"src":"${id}","dest":"n1","body":{"type":"again"}}\n`);
    if (mode === 'no-reply-id' || (mode === 'some-reply-ids' && id === 'n0')) return { echo, in_reply_to: undefined };
    if (mode === 'wrong-reply-id') return { echo, in_reply_to: 77 };
    if (mode === 'via-service') {
      call('lin-tso', { type: 'ts' }, () => send(src, { type: 'echo_ok', in_reply_to: msg_id, echo }));
      return undefined;
    }
    if (mode === 'reject') return { type: 'error', code: 10 };
    if (mode === 'half' && id === 'n0') return undefined;
    return { echo: mode === 'busy-poll-wrong' ? 'other' : echo };
  },
  generate: () => ({ id: `${id} ${nextId++}` }),
  topology: ({ topology }) => (mode === 'no-topology' ? undefined : ((neighbours = topology[id]), {})),
  broadcast: ({ message }) => (spread(message), {}),
  gossip: ({ message }, src) => (spread(message, src), {}),
  read: () => ({ messages: [...seen] }),
  item: () => ({}),
  ping: (_, src) => send(src, { type: 'ping' }),
  note: ({ at }) => console.error(`note after ${Date.now() - at} ms`),
  data({ n }, src) {
    if (n !== (lastNumber.get(src) ?? 0) + 1) throw new Error(`message ${n} is out of order`);
    lastNumber.set(src, n);
  },
};

setInterval(() => unacknowledged.forEach((gossip) => gossip()), 500);

createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to !== undefined) return callbacks.get(body.in_reply_to)?.(body);
  const reply = handlers[body.type](body, src);
  if (reply !== undefined) send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...reply });
});
