import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { underRandomFaults } from './under-faults.ts';
import { oneIn } from '../support/one-in.ts';

const folder = fileURLToPath(new URL('kafkajs', import.meta.url));
const run = (name, faults = [], duration = '20s') => simulate(folder, `scenarios.ts#${name}`, { faults, duration });
const upTo = (count) => Array.from({ length: count }, (_, n) => n);
const crash = (node, at, kind = 'crash') => ({ kind, node, at, for: '1s' });
const cut = (from, to, at, span) => ({ kind: 'partition-one-way', from: [from], to: [to].flat(), at, for: span });

function stateOf({ verdicts }) {
  expect(verdicts).toMatchObject([{ status: 'violated' }]);
  const state = JSON.parse(verdicts[0].message);
  return { ...state, values: state.records.map(({ value }) => Number(value)) };
}

/** Returns the values in the topic after the producer has had all 20 acknowledged. */
async function written(name, faults) {
  const result = await run(name, faults);
  expect(result.lines('source')).toContain('done');
  return stateOf(result).values;
}

test('kafkajs: produces, consumes in a group, runs transactions and administers topics', async () => {
  for (const name of ['tourOfOne', 'tourOfThree']) {
    const result = await run(name, [], '15s');
    expect(result.lines('app')).toContain('done');
    expect(stateOf(result).records.map(({ value }) => value)).toEqual(['zipped', 'committed', 'behind']);
  }
  expect((await run('acls', [], '1s')).verdicts.at(-1).message).toContain('DescribeAcls');
});

test('kafkajs: loses the page cache of a single broker in a crash, but not after a kill or an fsync', async () => {
  const lost = await written('single', [crash('kafka', '2s')]);
  expect(lost).not.toContain(0);
  expect(lost).toContain(19);
  expect(await written('single', [crash('kafka', '2s', 'kill')])).toEqual(upTo(20));
  expect(
    await written('singleWithFsync', [crash('kafka', '2s'), { kind: 'disk-full', node: 'kafka', at: '5s', for: '1s' }]),
  ).toEqual(upTo(20));
  expect(await written('single', [crash('kafka', '2s', 'terminate'), crash('kafka', '2.5s')])).toEqual(upTo(20));
});

test('kafkajs: loses records at a failover with acks=1, and none with acks=all', async () => {
  const faults = [cut('kafka', ['kafka-2', 'kafka-3'], '2s', '2s'), crash('kafka', '3s')];
  expect((await written('acksOne', faults)).length).toBeLessThan(20);
  expect([...new Set(await written('acksAll', faults))]).toEqual(upTo(20));
  const two = [crash('kafka', '2s'), crash('kafka-2', '2s', 'kill'), crash('kafka-3', '2s')];
  expect(await written('eligible', two)).toEqual(upTo(20));
});

test('kafkajs: duplicates a retry after a failover, unless the producer is idempotent', async () => {
  const faults = [cut('kafka', 'source', '2s', '2s'), crash('kafka', '3s')];
  expect(await written('acksAll', faults)).toHaveLength(21);
  expect(await written('idempotent', faults)).toEqual(upTo(20));
});

test('kafkajs: loses committed records in an unclean leader election', async () => {
  const faults = [
    { kind: 'kill', node: 'kafka-2', at: '1s', for: '4s' },
    { kind: 'kill', node: 'kafka', at: '4.5s', for: '4s' },
  ];
  expect((await written('unclean', faults)).length).toBeLessThan(20);
  expect([...new Set(await written('clean', faults))]).toEqual(upTo(20));
});

test('kafkajs: gets no acknowledgement while the ISR is below its minimum', async () => {
  const result = await run('idempotent', [cut('kafka', ['kafka-2', 'kafka-3'], '2s', '8s')], '25s');
  const changes = result.lines('kafka-controller').filter((line) => line.includes('ISR'));
  expect(changes.map((line) => line.split(',').length)).toEqual([1, 2, 3]);
  const { values, records } = stateOf(result);
  expect(values).toEqual(upTo(20));
  expect(records.filter(({ timestamp }) => timestamp % 60_000 > 2_500 && timestamp % 60_000 < 10_000)).toEqual([]);
});

const LIMITS = { spare: ['source'], quietBefore: '1s', quietAfter: '27s' };
const randomly = (name, profile) =>
  underRandomFaults('kafkajs', `scenarios.ts#${name}`, { duration: '35s', limits: LIMITS, profiles: [profile] });
const inOrder = [0, 1].flatMap((partition) => upTo(20).filter((n) => n % 2 === partition));

test('kafkajs: delivers every record of an idempotent producer to a group under random faults @long', async () => {
  for (const result of await randomly('pipeline', 'network')) {
    const { values, lag, offsets, records } = stateOf(result);
    expect(values).toEqual(inOrder);
    expect(records[1]).toMatchObject({ partition: 0, offset: 1, key: 'k2', headers: { from: 'test' } });
    expect(result.lines()).toEqual(expect.arrayContaining(upTo(20).map((n) => `got ${n}`)));
    expect([lag, ...offsets.map(({ offset }) => offset)]).toEqual([0, 10, 10]);
  }
});

test('kafkajs: copies each record exactly once with transactions under random faults @long', async () => {
  for (const result of await randomly('exactlyOnce', 'crashes'))
    expect(stateOf(result)).toMatchObject({ values: inOrder, lag: 0 });
});

oneIn(2, ['preparedOne', 'preparedThree'])(
  'kafkajs: the records of a set-up step survive a crash at the start (%s)',
  async (name) => {
    const result = await run(name, [crash('kafka', '1us')]);
    expect(stateOf(result)).toMatchObject({ values: [...upTo(20), ...upTo(20)], lag: 0 });
    expect((await run(name, [crash('kafka', '1us')])).digest).toBe(result.digest);
  },
  180_000,
);
