/** One script of experiments for every kind of callee. It runs in a load generator, and prints what it has observed. */
import { serviceStatesIn } from '../../../programs/clients/load/service-state.ts';
import { gateOf } from '../../../programs/calls/gate.ts';
import { aws, httpLoad, httpStub, kafka, postgres, redis, smtp } from '../../../entries/programs.ts';
import { APIS } from '../../../services/kafka/protocol/apis.ts';
import { buildBatch } from '../../../services/kafka/protocol/batch.ts';
import { Writer } from '../../../services/kafka/protocol/bytes.ts';
import { withLength } from '../../../services/kafka/protocol/frames.ts';
import { encode } from '../../../services/kafka/protocol/schema.ts';

const SETTLE = 500_000;
const LIMIT = 16_000_000;
const VALUES = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];

function frameOf(name, request, partition) {
  const { key, flexible, request: type } = APIS[name];
  const version = flexible - 1;
  const writer = new Writer().int(4, 0).int(2, key).int(2, version).int(4, 1).int(2, -1);
  const topics = [{ name: 'items', partitions: [partition] }];
  encode(type, { ...request, topics }, writer, { version, isFlexible: false });
  return withLength(writer.finish()).toString('base64');
}

function kafkaFrames() {
  const frames = { read: frameOf('Fetch', { maxBytes: 1000 }, { maxBytes: 1000 }) };
  for (const value of VALUES) {
    const { bytes } = buildBatch([{ key: null, value: Buffer.from(value), headers: [] }], 0);
    frames[value] = frameOf('Produce', { acks: -1, timeoutMs: 500 }, { records: bytes });
  }
  return JSON.stringify(frames);
}

/** `write` matches the name of the call that adds a value, and `values` reads them without the client. */
const CALLEES = {
  postgres: {
    store: () => postgres({ migrations: 'schema.sql' }),
    write: /^INSERT/,
    values: (store) => store.query('select value from items order by id').map(({ value }) => value),
  },
  redis: { store: () => redis(), write: /^RPUSH/, values: (store) => store.command('LRANGE', 'items', 0, -1) },
  mail: { store: () => smtp(), write: /message/, values: (store) => store.messages().map(({ subject }) => subject) },
  stub: {
    store: () => httpStub({ responses: { 'POST /items': {}, 'GET /items': {} } }),
    write: /^POST/,
    values: (store) => store.calls().flatMap(({ method, body }) => (method === 'POST' ? body : [])),
  },
  s3: {
    store: () => aws({ buckets: ['items'], rareBehaviour: 0 }),
    write: /Put/,
    values: (store) => store.objects('items').map(({ key }) => key),
  },
  sqs: {
    store: () => aws({ queues: ['items'], duplicates: 0, rareBehaviour: 0 }),
    write: /Send/,
    values: (store) => store.messages('items').map(({ body }) => body),
  },
  kafka: {
    store: () => kafka({ topics: { items: {} } }),
    env: () => ({ FRAMES: kafkaFrames() }),
    write: /^Produce/,
    values: (store) => store.records('items').map(({ value }) => value),
  },
  program: {
    store: () => ({ main: 'store.cjs' }),
    write: /^POST/,
    values: (_, world) => world.named('store').state.facts.values,
  },
  go: { store: () => ({ main: '../../go/network', args: ['serve'] }), write: /^GET/, values: () => [] },
};

function* gateScript({ world, send, values, isWrite, seen }) {
  const gate = gateOf(world);
  const app = world.named('app');
  const observe = (request, trap) => ({
    result: request.result,
    values: values(),
    isCaught: trap.caught !== undefined,
    hasReply: trap.caught?.repliedAt !== undefined,
    processes: app.processes,
  });
  send('write/a');
  yield;
  send('write/b');
  yield;
  seen.calls = gate.calls.splice(0).map((call) => ({ ...call, detail: call.detail, isWrite: isWrite(call) }));

  const hold = gate.trap('hold', isWrite);
  const held = send('write/c');
  yield;
  seen.held = observe(held, hold);
  hold.release();
  yield;
  seen.released = observe(held, hold);

  for (const [action, value] of [
    ['drop', 'd'],
    ['lose reply', 'e'],
    ['kill', 'f'],
  ]) {
    const trap = gate.trap(action, isWrite);
    const request = send(`write/${value}`);
    yield;
    seen[action] = observe(request, trap);
  }

  const orphan = gate.trap('hold', isWrite);
  const orphaned = send('write/g');
  yield;
  gate.restart('app');
  yield;
  seen.restarted = observe(orphaned, orphan);
  orphan.release();
  yield;

  const cancelled = gate.trap('drop', isWrite);
  cancelled.release();
  const last = send('write/h');
  yield;
  seen.cancelled = observe(last, cancelled);
}

function* replyScript({ world, send, values, isWrite, seen }) {
  const gate = gateOf(world);
  const observe = ({ result }) => ({ result, values: values() });
  const trap = gate.trap('hold reply', isWrite);
  const held = send('write/a');
  yield;
  seen.held = observe(held);
  trap.release();
  yield;
  seen.released = observe(held);
  const next = send('write/b');
  yield;
  seen.next = observe(next);

  const orphan = gate.trap('hold reply', isWrite);
  const orphaned = send('write/c');
  yield;
  gate.restart('app');
  yield;
  orphan.release();
  yield;
  seen.orphaned = observe(orphaned);
  const last = send('write/d');
  yield;
  seen.last = observe(last);
}

function* stateScript({ world, send, values, isWrite, seen, kind }) {
  const gate = gateOf(world);
  const parts = serviceStatesIn(world).map(([, state]) => state);
  const save = () => {
    const saved = parts.map((state) => state.save());
    return {
      changes: () => saved.flatMap((one) => one.changes()),
      restore: () => saved.forEach((one) => one.restore()),
    };
  };
  const observe = (saved) => ({ values: values(), changes: saved.changes() });
  send('write/a');
  yield;
  seen.write = gate.calls.find(isWrite).access;
  const outer = save();
  seen.saved = observe(outer);
  send('write/b');
  yield;
  seen.changed = observe(outer);
  const inner = save();
  send('write/c');
  yield;
  seen.inner = observe(inner);
  seen.outer = observe(outer);
  inner.restore();
  seen.innerRestored = observe(inner);
  seen.outerAfterInner = observe(outer);
  outer.restore();
  seen.restored = observe(outer);
  const request = send('write/d');
  yield;
  seen.continued = { ...observe(outer), result: request.result };
  outer.restore();
  seen.restoredAgain = observe(outer);
  if (kind === 'mail') return;
  gate.calls.length = 0;
  const read = send('read');
  yield;
  seen.read = { result: read.result, access: gate.calls.at(-1).access };
}

/** The client has one connection, on which the second call waits behind the first. */
function* orderScript({ world, send, values, isWrite, seen }) {
  const gate = gateOf(world);
  const traps = [gate.trap('hold', isWrite), gate.trap('hold', isWrite)];
  seen.stages = [];
  for (const value of 'abc') {
    send(`write/${value}`);
    yield;
  }
  for (const trap of [undefined, ...traps]) {
    trap?.release();
    yield;
    seen.stages.push([values(), gate.calls.filter(isWrite).length]);
  }
}

function* restartScript({ world, send, seen }) {
  seen.results = [];
  for (let i = 0; i < 12; i++) {
    // A function that does not exist makes the program crash.
    if (i % 4 === 3) {
      send('crash');
      yield;
    }
    gateOf(world).restart('app');
    yield;
    seen.results.push(send('write/a'));
    yield;
  }
  const { actor, state } = world.named('app');
  seen.exits = actor.spec.inventory(state).exits;
}

function drive(script, { thread, ctx, ...given }) {
  const seen = {};
  const send = (path) => {
    const request = { result: 'pending' };
    thread
      .library('http')
      .get(`http://app/${path}`, { agent: false }, (response) =>
        response.on('data', (body) => (request.result = String(body))),
      )
      .on('error', () => (request.result = 'no response'));
    return request;
  };
  const steps = script({ ...given, send, seen });
  const advance = () => {
    if (!steps.next().done) return thread.loop.after(SETTLE, advance);
    ctx.print(JSON.stringify(seen));
  };
  // A run with experiments lasts until its load ends it.
  given.world.after(LIMIT, { fire: () => (given.world.queue.isClosed = true) });
  thread.loop.after(2 * SETTLE, advance);
}

function scenario(kind, script) {
  const callee = CALLEES[kind];
  let store;
  const driver = (world) => ({
    reports: {},
    start: (thread, ctx) =>
      drive(script, {
        thread,
        ctx,
        world,
        kind,
        values: () => callee.values(store, world).join(''),
        isWrite: ({ name }) => callee.write.test(name),
      }),
  });
  const load = { ...httpLoad({ url: 'http://app', rate: 1 }), prepare: () => ({ driver }) };
  return {
    programs: { store: callee.store(), app: { main: 'app.cjs', args: [kind], env: callee.env?.() ?? {} }, load },
    checks(machines) {
      ({ store } = machines);
      return [];
    },
  };
}

export const gates = (kind) => scenario(kind, gateScript);
export const replies = (kind) => scenario(kind, replyScript);
export const states = (kind) => scenario(kind, stateScript);
export const orders = (kind) => scenario(kind, orderScript);
export const restarts = (kind) => scenario(kind, restartScript);
