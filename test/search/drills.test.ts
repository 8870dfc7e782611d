import { expect, test } from '@jest/globals';
import { parseSchedule, s } from '../../sim/index.ts';
import { runSeedOf, turnOf } from '../../sim/search/strategies/strategy.ts';
import { simulate } from '../programs/simulate.ts';

const indexOfDrill = (k, source = 'drill') =>
  [...Array(200).keys()].filter((index) => turnOf('alternate', index, 'programs').source === source)[k];

async function drill(k, { limits = {}, profile = 'mixed', roles = ['echo', 'call'], source = 'drill' } = {}) {
  const [server, client] = roles.map((role) => ({ main: 'app.cjs', args: [role] }));
  const generated = { strategy: 'alternate', profile, index: indexOfDrill(k, source), limits };
  const { outcome, digest, states } = await simulate(
    'test/search/drills',
    { server, client },
    { duration: '10s', generated },
  );
  expect(outcome.digest).toBe(digest);
  return { faults: parseSchedule(outcome.schedule), facts: states.client.facts };
}

const sourcesOf = (from, count) =>
  Array.from({ length: count }, (_, i) => turnOf('alternate', from + i, 'programs').source);
const shareOf = (source, sources) => sources.filter((one) => one === source).length / sources.length;

test('only programs get drills, and every source has its schedules in order, each with its own seed', () => {
  const seeds = (subject) => Array.from({ length: 500 }, (_, i) => runSeedOf('1', 'alternate', i, subject));
  expect(seeds('actors').slice(0, 6)).toEqual(['1/0', '1/r0', '1/storm0', '1/storm1', '1/1', '1/r1']);
  expect(new Set(seeds('programs')).size).toBe(500);
  const counts = {};
  for (let i = 0; i < 500; i++) {
    const { source, k } = turnOf('alternate', i, 'programs');
    expect(k).toBe(counts[source] ?? 0);
    counts[source] = k + 1;
  }
});

test('a search of programs starts without a fault, and a drill comes at most twice as late as its number', () => {
  expect(sourcesOf(0, 3)).toEqual(['faultless', 'drill', 'faultless']);
  for (let k = 0; k < 12; k++) expect(indexOfDrill(k) + 1).toBeLessThanOrEqual(2 * (k + 1));
});

test('drills give way to timer drills, storms, reactive and random schedules', () => {
  const later = sourcesOf(41, 500);
  expect(shareOf('drill', sourcesOf(0, 30))).toBeGreaterThan(0.5);
  expect(shareOf('drill', later)).toBeLessThan(0.2);
  expect(shareOf('reactive', later) + shareOf('random', later)).toBeGreaterThan(0.25);
  expect(shareOf('storm', later)).toBeGreaterThan(0.25);
  expect(shareOf('timer', later)).toBeGreaterThan(0.25);
});

test.each([
  ['clearedTimeout', s(2)],
  ['redisExpiry', s(7)],
  ['visibilityTimeout', s(9)],
])('a timer drill has a single fault that outlasts the %s @slow', async (setup, timer) => {
  const generated = { strategy: 'alternate', profile: 'mixed', index: indexOfDrill(0, 'timer') };
  const { outcome, digest } = await simulate('test/search/drills', `setups.ts#${setup}`, {
    duration: '100s',
    generated,
  });
  const [fault, ...others] = parseSchedule(outcome.schedule);
  expect(others).toEqual([]);
  expect(fault.for).toBeGreaterThan(timer);
  expect(fault.for).toBeLessThan(3 * timer);
  expect(outcome.digest).toBe(digest);
});

test('a timer drill keeps a server down for almost the whole time for faults @slow', async () => {
  const { faults } = await drill(2, { source: 'timer', limits: { quietBefore: '2s', quietAfter: '3s' } });
  expect(faults).toMatchObject([{ kind: 'kill', node: 'server' }]);
  expect(faults[0].for).toBeGreaterThan(s(4.5));
});

test('the first drills break the handshake of a reconnection and outlast a retry budget @slow', async () => {
  expect((await drill(0)).facts.lostGreeting).toBe(true);
  expect((await drill(5)).facts.outOfRetries).toBe(true);
});

test('the second drill keeps a server silent for longer than it refuses connections @slow', async () => {
  const { faults } = await drill(1);
  const [silent, refusing] = faults.filter(({ node }) => node === 'server');
  expect([silent.kind, refusing.kind]).toEqual(['crash', 'kill']);
  expect(silent.for).toBeGreaterThan(refusing.for);
});

test('a client that only listens gets faults without making a call @slow', async () => {
  const { faults } = await drill(5, { roles: ['stream', 'listen'] });
  expect(faults).toMatchObject([{ kind: 'kill', node: 'server' }]);
});

test.each([
  [{}, true],
  [{ spare: ['users'] }, false],
  [{ families: ['clog', 'loss', 'crash', 'pause', 'delay'] }, false],
])(
  'with the limits %j, a drill closes connections that requests wait for, and raises the load: %s @slow',
  async (limits, rises) => {
    const generated = { strategy: 'alternate', profile: 'mixed', index: indexOfDrill(6), limits };
    const { outcome, states } = await simulate('test/search/drills', 'setups.ts#pool', { duration: '10s', generated });
    const kinds = outcome.schedule.map(({ kind }) => kind);
    expect(kinds).toContain('connection-close');
    expect(kinds.includes('traffic-spike')).toBe(rises);
    expect(states.api.facts.mostWaitingAtClose > 10).toBe(rises);
  },
);

test('a program without calls is killed at its writes @slow', async () => {
  const generated = { strategy: 'alternate', profile: 'mixed', index: indexOfDrill(0) };
  const app = { main: 'app.cjs', args: ['save'] };
  const { states } = await simulate('test/search/drills', { app }, { duration: '10s', generated });
  expect(Object.keys(states.app.files)).toContainEqual(expect.stringContaining('torn'));
});

test('several reactive schedules wait for a periodic task, and stop the program in it @slow @long', async () => {
  const app = { main: 'app.cjs', args: ['compact'] };
  const firstFaults = [];
  for (let index = 0; index < 40; index++) {
    const generated = { strategy: 'reactive', profile: 'mixed', index };
    const { outcome } = await simulate('test/search/drills', { app }, { duration: '12s', generated });
    firstFaults.push(parseSchedule(outcome.schedule)[0]);
  }
  const inTask = firstFaults.filter((fault) => fault?.at > s(6.25) && fault.at < s(6.4));
  expect(inTask.filter(({ kind }) => kind === 'kill' || kind === 'crash').length).toBeGreaterThan(1);
});

test('storms fail one call again and again while the others succeed, and hold one fault to the end @slow @long', async () => {
  const [server, client] = ['respond', 'deliver'].map((role) => ({ main: 'app.cjs', args: [role] }));
  const storms = [];
  for (let index = 0; index < 40; index++) {
    const generated = { strategy: 'storm', profile: 'mixed', index };
    storms.push(await simulate('test/search/drills', { server, client }, { duration: '8s', generated }));
  }
  expect(storms.filter(({ states }) => states.client?.facts.mostFailures >= 10).length).toBeGreaterThan(1);
  const schedules = storms.map(({ outcome }) => parseSchedule(outcome.schedule));
  expect(schedules.filter((faults) => faults.length === 1 && faults[0].for > s(4)).length).toBeGreaterThan(1);
}, 240_000);

test('a search kills the holder of a file lock, and finds the race of its waiters @slow @long', async () => {
  let isFound = false;
  for (let index = 0; index < 30 && !isFound; index++) {
    const generated = { strategy: 'alternate', profile: 'mixed', index, limits: { kinds: ['kill', 'crash'] } };
    const { lines, schedule } = await simulate('test/search/drills', 'setups.ts#lock', { duration: '8s', generated });
    isFound = lines('api').includes('two holders');
    if (isFound) expect(schedule).not.toEqual([]);
  }
  expect(isFound).toBe(true);
}, 240_000);

test.each([
  [{ limits: { spare: ['client'] } }, (fault) => !JSON.stringify(fault).includes('client')],
  [{ limits: { kinds: ['pause'] } }, ({ kind }) => kind === 'pause'],
  [{ profile: 'network' }, ({ node }) => node === undefined],
  [{ limits: { maxConcurrentDown: 0 } }, ({ kind }) => !['crash', 'kill', 'terminate', 'pause'].includes(kind)],
  [{ limits: { maxFaults: 2, maxDuration: '1s' } }, (fault, i) => i < 2 && (fault.for ?? 0) <= s(1)],
  [
    { limits: { quietBefore: '3s', quietAfter: '6s' } },
    (fault) => fault.at >= s(3) && fault.at + (fault.for ?? 0) <= s(4),
  ],
])('drills stay within %j @slow', async (options, isAllowed) => {
  for (const index of [0, 1, 6, 14, 25]) {
    const { faults } = await drill(index, options);
    if (index < 2) expect(faults).not.toEqual([]);
    expect(faults.filter(isAllowed)).toEqual(faults);
  }
  for (const index of [0, 1, 2]) {
    const { faults } = await drill(index, { ...options, source: 'timer' });
    expect(faults.filter(isAllowed)).toEqual(faults);
  }
});
