/** Each case changes one fact about a run of 100 s, whose goodput stays at zero after a fault from 10 s to 20 s. */
import { expect, test } from '@jest/globals';
import { s } from '../../sim/index.ts';
import { aftermathOf, isOverloaded } from '../../sim/run/aftermath.ts';

const requests = (change = () => ({}), seconds = 100) =>
  Array.from({ length: seconds + 1 }, (_, t) => ({
    client: 'users',
    outcome: 'fail',
    invokedAt: s(t),
    completedAt: s(t),
    ...change(t),
  }));
const okIf = (isOk) => ({ operations: requests((t) => isOk(t) && { outcome: 'ok' }) });
function metric(kind, name, valueAt) {
  const series = { bucketUs: s(1), values: Array.from({ length: 100 }, (_, t) => valueAt(t)) };
  return { metrics: { gauges: [], counters: [], [kind]: [{ name, series }] } };
}
const DOWN = { client: 'users', status: 'not recovered', from: s(20) };
const RUN = {
  faults: [{ at: s(10) }],
  schedule: [{}],
  healedAt: s(20),
  engine: { reached: s(100) },
  network: { sent: 1_000, inFlight: 20 },
  metrics: { gauges: [], counters: [] },
  verdicts: [],
  recovery: [DOWN],
  operations: requests(),
};
const recovered = (...stalls) => ({
  recovery: [3, 5].map((timeUs) => ({ status: 'recovered', timeUs })),
  verdicts: stalls.map((value) => ({ witness: { facts: { stalledWork: 'jobs' } }, measured: { value } })),
});
const ONLY_READS_RISE = {
  operations: requests((t) => (t > 80 && t < 100 ? { f: 'read', outcome: 'ok' } : { f: 'write' })),
  recovery: [{ ...DOWN, classes: [{ kind: 'writes', status: 'not recovered' }, { kind: 'reads' }] }],
};

test.each([
  ['no change', 'idle', {}],
  ['no faults', 0, { faults: [] }],
  ['a fault at the end', 'undecided', { faults: [{ at: s(100) }] }],
  ['no clients', 'undecided', { recovery: [] }],
  ['recovered clients', 5, recovered()],
  ['work that recovers later', 9, recovered(9)],
  ['stalled work', 'undecided', recovered(null)],
  ['an unhealed fault', 'undecided', { healedAt: undefined }],
  ['a permanent fault', 'undecided', { schedule: [{ stays: true }] }],
  ['load until 39 s', 'undecided', { operations: requests(undefined, 39) }],
  ['load until 40 s', 'idle', { operations: requests(undefined, 40) }],
  ['blocked clients', 'idle', { operations: requests(() => ({ outcome: 'pending' }), 15) }],
  ['timeouts of 40 s', 'idle', { operations: requests((t) => ({ completedAt: s(t + 40) })) }],
  ['timeouts of 41 s', 'undecided', { operations: requests((t) => ({ completedAt: s(t + 41) })) }],
  ['a backlog on a link', 'undecided', { network: { sent: 1_000, inFlight: 21 } }],
  ['a draining queue', 'undecided', metric('gauges', 'cpu.queue', (t) => (t < 80 ? 10 : 9))],
  ['a short draining queue', 'idle', metric('gauges', 'cpu.queue', (t) => (t < 80 ? 9 : 8))],
  ['a longer server queue', 'not recovered', metric('gauges', 'cpu.queue', (t) => (t < 10 ? 50 : 51))],
  ['waiting messages', 'idle', metric('gauges', 'queue.undelivered', (t) => t)],
  ['late shedding', 'not recovered', metric('counters', 'shed', (t) => Number(t === 60))],
  ['early shedding', 'idle', metric('counters', 'shed', (t) => Number(t < 60))],
  ['10 late successes', 'undecided', okIf((t) => t >= 90)],
  ['9 late successes', 'idle', okIf((t) => t >= 91)],
  ['successes of another class', 'idle', ONLY_READS_RISE],
  ['a second, undecided group', 'idle', { recovery: [{ ...DOWN, client: 'others' }, DOWN] }],
])('the aftermath with %s is %p', (_name, expected, change) => {
  const { status, idle, timeUs } = aftermathOf({ ...RUN, ...change });
  expect(timeUs ?? (idle ? 'idle' : status)).toBe(expected);
});

test.each([
  ['2 failures in the last 26 requests', false, okIf((t) => t > 76)],
  ['3 failures in the last 26 requests', true, okIf((t) => t > 77)],
  ['too few requests', false, { operations: requests(undefined, 18) }],
  ['a growing queue', true, metric('gauges', 'queue', (t) => t / 2)],
  ['growth within chance', false, metric('gauges', 'queue', (t) => t / 3)],
  ['a queue that has stopped growing', false, metric('gauges', 'queue', (t) => (t < 55 ? 0 : 99))],
  ['one late burst', false, metric('gauges', 'queue', (t) => (t < 80 ? 0 : 99))],
])('with %s, overload is %p', (_name, expected, change) => {
  expect(isOverloaded({ ...RUN, ...okIf(() => true), ...change })).toBe(expected);
});
