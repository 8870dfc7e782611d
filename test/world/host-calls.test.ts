import crypto, { randomBytes, randomUUID, randomUUIDv7 } from 'node:crypto';
import os from 'node:os';
import { describe, expect, test } from '@jest/globals';
import { always, clockStep, crash, finalState, run } from '../../sim/index.ts';
import { ticking } from './ticking.ts';
import { gapsOf } from '../support/gaps.ts';

const START = Date.UTC(2030, 0);

const hostGapsOf = (result) => gapsOf(result).filter(({ code }) => code.startsWith('host-'));

/** Returns the values of `read` in each tick. */
function valuesOf(read, options = {}) {
  const values = [];
  const scenario = ticking((_, ctx) => values.push(read(ctx)));
  expect(hostGapsOf(run(scenario, options))).toEqual([]);
  return values;
}

test.each([
  ['Date.now', () => Date.now() - START, 5_020],
  ['new Date', () => new Date().getTime() - START, 5_020],
  ['performance.now', () => performance.now(), 20],
  ['process.hrtime', () => process.hrtime([0, 1_000_000])[1] / 1e6 + 1, 20],
  ['process.hrtime.bigint', () => Number(process.hrtime.bigint()) / 1e6, 20],
])('%s follows the node’s clock through a step', (_, read, second) => {
  const faults = [clockStep({ node: 'a', at: '15ms', by: '5s' })];
  expect(valuesOf(read, { faults }).slice(0, 2)).toEqual([10, second]);
});

test.each([
  ['performance.now', () => performance.now()],
  ['performance.mark', () => performance.mark('tick').startTime],
  ['process.hrtime.bigint', () => Number(process.hrtime.bigint()) / 1e6],
  ['process.uptime', () => process.uptime() * 1_000],
  ['os.uptime', () => os.uptime() * 1_000],
  ['performance.timeOrigin', () => Date.now() - performance.timeOrigin],
])('%s counts from the start of the node’s process', (_, read) => {
  const faults = [crash({ node: 'a', at: '25ms', for: '300ms' })];
  expect(valuesOf(read, { faults }).slice(0, 4)).toEqual([10, 20, 10, 20]);
  performance.clearMarks();
});

test('a check’s monotonic clock counts like that of the node whose state it has read', () => {
  const since = (id) => finalState(id, (view) => view.state(id) && `${performance.now()}`);
  const scenario = ticking(() => {}, { checks: [since('a'), since('b1')] });
  const { verdicts } = run(scenario, { faults: [crash({ node: 'a', at: '100ms', for: '300ms' })] });
  expect(verdicts.map(({ message }) => message)).toEqual(['500', '1000']);
});

test('performance.now is positive at boot, and differences from then are exact', () => {
  let began;
  const start = (_, ctx) => void [(began = performance.now()), ctx.setTimer('tick', '10ms')];
  const elapsed = [];
  run(ticking(() => elapsed.push(performance.now() - began), { a: { start } }));
  expect([began > 0, elapsed[0]]).toEqual([true, 10]);
});

test('a generated key is a gap', () => {
  const scenario = ticking(() => crypto.generateKeySync('hmac', { length: 64 }));
  expect(hostGapsOf(run(scenario))).toMatchObject([{ code: 'host-random', subject: 'crypto.generateKeySync' }]);
});

test('Intl formats the node’s time if it gets no date', () => {
  const read = () => {
    const seconds = new Intl.DateTimeFormat('en', { year: 'numeric', fractionalSecondDigits: 3 });
    return [seconds.format(), seconds.formatToParts()[0].value, seconds.format(Date.now())];
  };
  const [text, year, expected] = valuesOf(read)[0];
  expect([text, year]).toEqual([expected, '2030']);
});

test.each([
  ['process.cpuUsage', () => process.cpuUsage().user, [0, 0]],
  ['process.resourceUsage', () => process.resourceUsage().userCPUTime, [0, 0]],
  ['performance.eventLoopUtilization', () => performance.eventLoopUtilization({ idle: 1 }).idle, [9, 19]],
  ['performance.measure', () => performance.measure('tick', { start: 1 }).duration, [9, 19]],
  ['the timeStamp of an event', () => new CustomEvent('tick').timeStamp, [10, 20]],
])('%s is simulated', (_, read, expected) => {
  expect(valuesOf(read).slice(0, 2)).toEqual(expected);
  performance.clearMeasures();
});

test('an event keeps the time of its creation, also in a subclass', () => {
  const events = valuesOf(() => new (class extends Event {})('tick'));
  const times = valuesOf(() => events[1].timeStamp);
  expect([times[5], events[1] instanceof Event]).toEqual([20, true]);
});

test.each([
  ['Math.random', () => Math.random()],
  ['randomUUID', () => randomUUID()],
  ['randomUUIDv7', () => randomUUIDv7()],
  ['randomBytes', () => randomBytes(8).toString('hex')],
  ['randomInt', () => crypto.randomInt(2 ** 40)],
  ['randomFillSync', () => crypto.randomFillSync(new Uint32Array(3), 1, 2).join()],
  ['getRandomValues', () => crypto.getRandomValues(new Uint32Array(2)).join()],
  ['Web Crypto', () => globalThis.crypto.randomUUID() + globalThis.crypto.getRandomValues(new Uint8Array(4))],
])('%s follows the seed', (_, read) => {
  const values = valuesOf(read);
  expect(new Set(values).size).toBe(90);
  expect(valuesOf(read, { record: true })).toEqual(values);
  expect(valuesOf(read, { seed: 'other' })).not.toEqual(values);
  expect(values).not.toContain(read());
});

test('Math.random does not use up ctx.random', () => {
  expect(valuesOf((ctx) => Math.random() && ctx.random.next())).toEqual(valuesOf((ctx) => ctx.random.next()));
});

test('a check gets true time', () => {
  const checks = [finalState('ended', (view) => Date.now() === START + view.now / 1_000)];
  expect(run(ticking(() => {}, { checks })).status).toBe('held');
});

test('the console becomes the node’s output', () => {
  const tick = ({ ticks }) => ticks === 2 && console.error('%s of', ticks, { a: [1] });
  const lines = [{ at: 20_000, node: 'a', stream: 'stderr', text: '2 of {"a":[1]}' }];
  expect(run(ticking(tick)).output.lines).toEqual(lines);
});

test('the host’s functions are restored after a run that throws', () => {
  const functions = () => [
    Math.random,
    Date.now,
    Date,
    console.log,
    setTimeout,
    performance.now,
    Date.prototype.getHours,
    Date.prototype.constructor,
    Object.hasOwn(performance, 'now'),
  ];
  const before = functions();
  expect(() => run(ticking((_, ctx) => ctx.setTimer('unknown', 1)))).toThrow();
  expect(functions()).toEqual(before);
});

test('Date follows the node’s clock as a function and as a base class, but keeps a given time', () => {
  const read = () => [Date(), new (class extends Date {})(), new Date(5).getTime()];
  const [text, derived, given] = valuesOf(read)[0];
  expect([Date.parse(text), derived.getTime(), given]).toEqual([START, START + 10, 5]);
  expect(Object.getPrototypeOf(derived)).not.toBe(Date.prototype);
});

test('randomInt includes its minimum and excludes its maximum', () => {
  expect(new Set(valuesOf(() => crypto.randomInt(-1, 2)))).toEqual(new Set([-1, 0, 1]));
});

test.each([
  ['an ArrayBuffer', (buffer) => buffer, [1, 2]],
  ['a DataView', (buffer) => new DataView(buffer, 2), [3, 4]],
  ['a Uint16Array', (buffer) => new Uint16Array(buffer), [2, 3, 4, 5]],
])('randomFillSync fills only the given range of %s', (_, viewOf, filled) => {
  const read = () => {
    const bytes = new Uint8Array(8);
    crypto.randomFillSync(viewOf(bytes.buffer), 1, 2);
    return [...bytes];
  };
  const values = valuesOf(read);
  expect([...values[0].keys()].filter((i) => values.some((bytes) => bytes[i] !== 0))).toEqual(filled);
  expect(valuesOf(read)).toEqual(values);
});

test('randomBytes with a callback is a gap', () => {
  const scenario = ticking(({ ticks }) => ticks === 1 && randomBytes(1, () => {}));
  expect(hostGapsOf(run(scenario))).toMatchObject([{ code: 'host-async', subject: 'crypto.randomBytes()' }]);
});

test('a timer that a check sets is the host’s', async () => {
  let result;
  await new Promise((resolve) => {
    const checks = [finalState('ended', () => Boolean(setTimeout(resolve, 0)))];
    result = run(ticking(() => {}, { checks }));
  });
  expect(hostGapsOf(result)).toEqual([]);
});

test('a run is the same without Node’s globals, as in a browser', () => {
  const read = () => [Math.random(), Date.now(), globalThis.crypto.randomUUID()];
  const expected = valuesOf(read);
  const { process, setImmediate } = globalThis;
  let values;
  try {
    Object.assign(globalThis, { process: undefined, setImmediate: undefined });
    values = valuesOf(read);
  } finally {
    Object.assign(globalThis, { process, setImmediate });
  }
  expect(values).toEqual(expected);
});

describe('a loop that waits for the clock', () => {
  const readsOf = (count) => Array.from({ length: count }, () => performance.now());
  const subjectsOf = (tick) => hostGapsOf(run(ticking(tick))).map(({ subject }) => subject);

  test('starts at the 10,001st read of an event, and reads of earlier events do not count', () => {
    const leads = [];
    const tick = ({ ticks }) => ticks <= 3 && leads.push(readsOf(9_999 + ticks).at(-1) - 10 * ticks);
    expect(subjectsOf(tick)).toEqual([]);
    expect(leads.map((lead) => Math.round(lead * 1_000))).toEqual([0, 10, 20]);
  });

  test.each([
    [99, []],
    [100, ['busy wait']],
  ])('is reported from a millisecond on: %i further reads', (further, expected) => {
    expect(subjectsOf(({ ticks }) => ticks === 50 && readsOf(10_000 + further))).toEqual(expected);
  });

  test('in a check does not move the clock of its next evaluation', () => {
    const seen = [];
    const check = (view) => {
      if (seen.length < 4) seen.push([view.now, Date.now() - START - Math.floor(view.now / 1_000), readsOf(15_000)]);
      return true;
    };
    run(ticking(() => {}, { checks: [always('waits', (view) => view.state('a') && check(view))] }));
    const later = seen.filter(([at], i) => i > 0 && at > seen[i - 1][0]);
    expect([later.length > 0, later.filter(([, lead]) => lead !== 0)]).toEqual([true, []]);
  });
});

test('a printed line is a note of its node in the trace', () => {
  const scenario = ticking(({ ticks }) => ticks === 1 && console.error('only once'));
  const { trace } = run(scenario, { record: true });
  expect(JSON.stringify(trace)).toContain('stderr: only once');
});

test('a run leaves the limit of stack traces as it was', () => {
  const { stackTraceLimit } = Error;
  run(ticking(() => void process.cpuUsage()));
  expect(Error.stackTraceLimit).toBe(stackTraceLimit);
});
