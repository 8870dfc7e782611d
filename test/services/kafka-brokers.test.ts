import { EventEmitter } from 'node:events';
import { expect, test } from '@jest/globals';
import { newCluster } from '../../services/kafka/cluster/cluster.ts';
import { planFrom } from '../../services/kafka/options.ts';
import { APIS } from '../../services/kafka/protocol/apis.ts';
import { buildBatch, recordsOf, splitBatches } from '../../services/kafka/protocol/batch.ts';
import { Reader, Writer } from '../../services/kafka/protocol/bytes.ts';
import { withLength } from '../../services/kafka/protocol/frames.ts';
import { decode, encode, skipTaggedFields } from '../../services/kafka/protocol/schema.ts';
import { startBroker } from '../../services/kafka/servers.ts';

const settle = () => new Promise((resolve) => setImmediate(resolve));
const nothing = () => {};

/** One broker with a manual clock. `call` sends the highest version of a request on a new connection. */
function start(options = {}) {
  const timers = new Set();
  const lines = [];
  const gaps = [];
  let now = 0;
  let randoms = 0;
  let accept = nothing;
  const host = {
    wall: () => now,
    monotonic: () => now,
    random: () => (++randoms * 0.618) % 1,
    sessionOf: () => 'client',
    log: (line) => lines.push(line),
    gap: (reason) => gaps.push(reason),
    require: () => ({ createServer: (_, serve) => ({ listen: () => (accept = serve) }) }),
    request: () => ({ waits: nothing, ends: nothing }),
    after(delay, act) {
      const timer = { at: now + delay, act };
      timers.add(timer);
      return () => timers.delete(timer);
    },
  };
  const { settings, topics } = planFrom({
    initialRebalanceDelay: '0s',
    rareBehaviour: 0,
    topics: { t: {} },
    ...options,
  });
  const cluster = newCluster({ ...settings, brokers: [{ host: 'kafka', port: 1, peerPort: 2 }] }, topics);
  startBroker({ host, disk: { read: nothing, log: () => [], append: nothing, truncate: nothing } }, cluster, 1);

  async function call(name, request) {
    const { key, max: version, flexible, ...types } = APIS[name];
    const format = { version, isFlexible: version >= flexible };
    const writer = new Writer().int(4, 0).int(2, key).int(2, version).int(4, 7).int(2, 3).bytes(Buffer.from('app'));
    if (format.isFlexible) writer.unsignedVarint(0);
    encode(types.request, request, writer, format);
    const frame = await new Promise((write) => {
      const socket = Object.assign(new EventEmitter(), { writable: true, write });
      accept(socket);
      socket.emit('data', withLength(writer.finish()));
    });
    const reader = new Reader(frame, 8);
    if (format.isFlexible) skipTaggedFields(reader);
    return decode(types.response, reader, format);
  }

  async function pass(seconds) {
    for (let step = 0; step < seconds; step++) {
      await settle();
      now += 1_000_000;
      for (const timer of timers) if (timer.at <= now && timers.delete(timer)) timer.act();
    }
    await settle();
  }
  return { call, pass, lines, gaps };
}

/** A stable group `g` of the static member `a`. */
async function startGroup() {
  const { call, pass } = start();
  const join = (instanceId, memberId) =>
    call('JoinGroup', {
      group: 'g',
      instanceId,
      memberId,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 5_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range' }],
    });
  const send = (name, { generation, memberId }, instanceId, more) =>
    call(name, { group: 'g', generation, memberId, instanceId, ...more });
  await call('FindCoordinator', { keys: ['g'] });
  await settle();
  const a = await join('a');
  await send('SyncGroup', a, 'a', { assignments: [{ memberId: a.memberId, assignment: Buffer.from('mine') }] });
  return { call, pass, join, send, a };
}

test('a static member that restarts keeps its assignment without a rebalance, and fences its predecessor', async () => {
  const { join, send, a } = await startGroup();
  const next = await join('a');
  expect(next).toMatchObject({ error: 'NONE', generation: a.generation, leader: next.memberId, skipAssignment: true });
  expect(String((await send('SyncGroup', next, 'a')).assignment)).toBe('mine');
  expect((await send('Heartbeat', a, 'a')).error).toBe('FENCED_INSTANCE_ID');
  const topics = [{ name: 't', partitions: [{ offset: 1 }] }];
  expect((await send('OffsetCommit', a, 'a', { topics })).topics[0].partitions[0].error).toBe('FENCED_INSTANCE_ID');
});

test('a rebalance that all static members have missed ends within one timeout of the first return', async () => {
  const { call, pass, join, send, a } = await startGroup();
  const joins = await Promise.all([join('b'), join('c'), settle().then(() => join('a', a.memberId))]);
  for (const i of [2, 0, 1]) await send('SyncGroup', joins[i], 'bca'[i]);
  await call('LeaveGroup', { group: 'g', members: [{ instanceId: 'c' }] });
  await pass(7);
  let response;
  void join('b').then((joined) => (response = joined));
  await pass(5);
  expect(response?.members.map(({ instanceId }) => instanceId)).toEqual(['a', 'b']);
});

test('leaving an unknown group is an error of each member', async () => {
  const { call } = await startGroup();
  const response = await call('LeaveGroup', { group: 'other', members: [{ memberId: 'm' }] });
  expect(response).toMatchObject({ error: 'NONE', members: [{ memberId: 'm', error: 'UNKNOWN_MEMBER_ID' }] });
});

test('a batch with a known sequence number is dropped, and reported if its records are new', async () => {
  const { call, lines } = start();
  await call('InitProducerId', {});
  await settle();
  const producer = await call('InitProducerId', {});
  const produce = async (value, sequence) => {
    const { bytes } = buildBatch([{ key: null, value: Buffer.from(value), headers: [] }], 0, { producer, sequence });
    const { topics } = await call('Produce', { acks: -1, topics: [{ name: 't', partitions: [{ records: bytes }] }] });
    return [topics[0].partitions[0].error, lines.length];
  };
  const results = [await produce('a', 0), await produce('a', 0), await produce('b', 0), await produce('c', 2)];
  expect(results.join(' ')).toBe('NONE,0 NONE,0 NONE,1 OUT_OF_ORDER_SEQUENCE_NUMBER,1');
  const [{ id }] = (await call('Metadata', { topics: [{ name: 't' }] })).topics;
  const { topics } = await call('Fetch', { maxBytes: 999, topics: [{ id, partitions: [{ maxBytes: 999 }] }] });
  const records = splitBatches(topics[0].partitions[0].records).flatMap(recordsOf);
  expect(records.map(({ value }) => String(value))).toEqual(['a']);
});

/** `open` starts a producer with an open transaction that times out after 3 s. */
async function startTransactions() {
  const { call, pass } = start();
  const transactionalId = 'id';
  const init = (known) =>
    call('InitProducerId', { transactionalId, timeoutMs: 3_000, producerId: -1, producerEpoch: -1, ...known });
  await call('FindCoordinator', { keyType: 1, keys: [transactionalId] });
  await pass(1);
  await init();
  await settle();
  async function open() {
    const { producerId, producerEpoch } = await init();
    const producer = { transactionalId, producerId, producerEpoch };
    await call('AddPartitionsToTxn', { ...producer, topics: [{ name: 't', partitions: [0] }] });
    return producer;
  }
  const commit = async (producer) => (await call('EndTxn', { ...producer, isCommit: true })).error;
  return { init, open, commit, pass };
}

test("a zombie's InitProducerId aborts the open transaction", async () => {
  const { init, open, commit, pass } = await startTransactions();
  const zombie = await open();
  await commit(zombie);
  await pass(1);
  const owner = await open();
  expect([(await init(zombie)).error, await commit(owner)]).toEqual(['CONCURRENT_TRANSACTIONS', 'PRODUCER_FENCED']);
  await pass(1);
  expect((await init(zombie)).error).toBe('PRODUCER_FENCED');
});

test('a producer that renews its epoch in a transaction is fenced', async () => {
  const { init, open, pass } = await startTransactions();
  const owner = await open();
  expect((await init(owner)).error).toBe('CONCURRENT_TRANSACTIONS');
  await pass(1);
  expect((await init(owner)).error).toBe('PRODUCER_FENCED');
});

test.each([
  [8, 'NONE'],
  [9, 'PRODUCER_FENCED'],
])('an expired transaction lasts until the sweep: %s s', async (seconds, error) => {
  const { open, commit, pass } = await startTransactions();
  const owner = await open();
  await pass(seconds);
  expect(await commit(owner)).toBe(error);
});

test('the transaction log never has unclean elections', async () => {
  const { call } = start({ uncleanLeaderElection: true });
  await call('FindCoordinator', { keyType: 1, keys: ['id'] });
  await settle();
  const wanted = ['t', '__transaction_state'].map((name) => ({
    type: 2,
    name,
    keys: ['unclean.leader.election.enable'],
  }));
  const { resources } = await call('DescribeConfigs', { resources: wanted });
  expect(resources.map(({ configs }) => configs[0].value)).toEqual(['true', 'false']);
});

test('SASL accepts PLAIN and OAUTHBEARER, and SCRAM is a gap', async () => {
  const { call, gaps } = start();
  for (const mechanism of ['PLAIN', 'OAUTHBEARER'])
    expect((await call('SaslHandshake', { mechanism })).error).toBe('NONE');
  expect((await call('SaslAuthenticate', { token: Buffer.from('\0user\0password') })).error).toBe('NONE');
  expect((await call('SaslHandshake', { mechanism: 'SCRAM-SHA-256' })).error).toBe('UNSUPPORTED_SASL_MECHANISM');
  expect(gaps).toHaveLength(1);
});
