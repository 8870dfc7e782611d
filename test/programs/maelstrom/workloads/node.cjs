/** A node for every workload, which keeps all state in the store that its first argument names, or else in its memory. */
const [store, workload] = process.argv.slice(2);
const waiting = new Map();
const memory = new Map();
let self;
let lastId = 0;

const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

function call(body) {
  send(store, { ...body, msg_id: ++lastId });
  return new Promise((resolve) => waiting.set(lastId, resolve));
}

/** Runs `change` on a copy of the key's value, stores the copy atomically, and returns the result of `change`. */
async function update(key, initial, change) {
  if (store === 'memory') return change(memory.get(key) ?? memory.set(key, initial).get(key));
  for (;;) {
    const { value: from = initial } = await call({ type: 'read', key });
    const to = structuredClone(from);
    const result = change(to);
    if ((await call({ type: 'cas', key, from, to, create_if_not_exists: true })).type === 'cas_ok') return result;
  }
}

const append = (key, value) => update(key, [], (list) => list.push(value) - 1);
const listAt = (key) => update(key, [], (list) => list);

const handlers = {
  init: ({ node_id: id }) => void (self = id),
  echo: ({ echo }) => ({ echo: store === 'memory' ? echo.toUpperCase() : echo }),
  generate: async () => ({ id: await append('ids', 0) }),
  topology() {},
  broadcast: async ({ message }) => void (await append('values', message)),
  add: async ({ element, delta }) => void (await append('values', element ?? delta)),
  async read({ key }) {
    if (workload === 'lin-kv') return { value: await update(key, {}, ({ value = null }) => value) };
    const values = await listAt('values');
    if (workload === 'broadcast') return { messages: values };
    return { value: workload === 'g-set' ? values : values.reduce((a, b) => a + b, 0) };
  },
  write: ({ key, value }) => update(key, {}, (cell) => void (cell.value = value)),
  cas: ({ key, from, to }) =>
    update(key, {}, (cell) => (cell.value === from ? void (cell.value = to) : { type: 'error', code: 22 })),
  send: async ({ key, msg }) => ({ offset: await append(key, msg) }),
  async poll({ offsets }) {
    const msgs = {};
    for (const key in offsets) msgs[key] = [...(await listAt(key)).entries()].slice(offsets[key]);
    return { msgs };
  },
  commit_offsets() {},
  list_committed_offsets: () => ({ offsets: {} }),
  txn: ({ txn }) =>
    update('database', {}, (data) => ({
      txn: txn.map(([f, key, value]) => {
        if (f !== 'r') data[key] = f === 'w' ? value : [...(data[key] ?? []), value];
        return [f, key, value ?? data[key] ?? null];
      }),
    })),
};

require('node:readline')
  .createInterface({ input: process.stdin })
  .on('line', async (line) => {
    const { src, body } = JSON.parse(line);
    if (body.in_reply_to !== undefined) return waiting.get(body.in_reply_to)(body);
    const reply = await handlers[body.type](body);
    send(src, { type: `${body.type}_ok`, ...reply, in_reply_to: body.msg_id });
  });
