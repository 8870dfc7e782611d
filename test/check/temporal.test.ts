import { describe, expect, test } from '@jest/globals';
import {
  always,
  eventually,
  eventuallyAlways,
  finalState,
  isolate,
  leadsTo,
  run,
  sometimes,
  type Check,
  type Fault,
  type RunView,
} from '../../sim/index.ts';
import { ticking, type State } from '../world/ticking.ts';

const verdict = (check: Check, faults: Fault[] = []) =>
  run(
    ticking(() => {}, { checks: [check] }),
    { faults },
  ).verdicts[0];
/** Returns a predicate on the number of ticks. They are 10 ms apart, and the last one is 90. */
const when = (is: (ticks: number) => boolean) => (view: RunView) => is(view.state<State>('a')?.ticks ?? 0) || 'no';
const options = { within: '200ms' } as const;
const until = (ms: number) => [isolate({ node: 'b1', at: 0, for: ms * 1000 })];

describe.each<[string, (predicate: Parameters<typeof always>[1]) => Check]>([
  ['always', (predicate) => always('c', predicate)],
  ['sometimes', (predicate) => sometimes('c', predicate)],
  ['finalState', (predicate) => finalState('c', predicate)],
  ['eventually', (predicate) => eventually('c', predicate, options)],
  ['eventuallyAlways', (predicate) => eventuallyAlways('c', predicate, options)],
  ['leadsTo', (predicate) => leadsTo('c', () => true, predicate, options)],
])('%s', (_, check) => {
  test('holds for true', () => expect(verdict(check(() => true))?.status).toBe('held'));
  test.each(['my reason', { sentence: 'my reason' }])('fails with the explanation %j', (result) => {
    expect(verdict(check(() => result))).toMatchObject({
      status: 'violated',
      message: expect.stringContaining('my reason'),
    });
  });
});

test.each([
  ['eventually', (predicate) => eventually('c', predicate, options)],
  ['eventuallyAlways', (predicate) => eventuallyAlways('c', predicate, options)],
  ['leadsTo', (predicate) => leadsTo('c', () => true, predicate, options)],
])('%s explains its violation with the result at the deadline', (_name, check) => {
  const { witness } = verdict(
    check((view) => `tick ${view.state('a')?.ticks}`),
    until(105),
  );
  expect(witness).toMatchObject({ at: 305_000, sentence: expect.stringMatching(/tick 30$/) });
});

test.each<[string, number[], number[], Fault[], string]>([
  ['a response at the deadline', [10], [30], [], 'held'],
  ['a late response', [10], [31], [], 'violated'],
  ['a repeated trigger', [10, 25], [40], [], 'violated'],
  ['a second trigger without response', [10, 50], [20], [], 'violated'],
  ['no trigger', [], [20], [], 'undecided'],
  ['a last trigger near the end', [10, 85], [20], [], 'held'],
  ['only a trigger near the end', [85], [], [], 'undecided'],
  ['a response that a fault delays', [10], [65], until(500), 'held'],
  ['a late response after a fault', [10], [75], until(500), 'violated'],
  ['a fault that heals too late', [1, 10], [2], until(900), 'undecided'],
  ['a fault that never heals', [10], [], until(2000), 'undecided'],
])('leadsTo with %s', (_, triggers, responses, faults, status) => {
  const at = (ticks: number[]) => when((n) => ticks.includes(n));
  expect(verdict(leadsTo('c', at(triggers), at(responses), options), faults)?.status).toBe(status);
});

test.each<[string, (ticks: number) => boolean, Fault[], string]>([
  ['flapping until the deadline', (n) => n >= 20 || n % 2 === 0, [], 'held'],
  ['a late start', (n) => n > 20, [], 'violated'],
  ['a relapse', (n) => n !== 60, [], 'violated'],
  ['a relapse soon after a fault', (n) => n !== 60, until(500), 'held'],
  ['a fault that heals too late', () => true, until(900), 'undecided'],
  ['a fault that never heals', () => false, until(2000), 'undecided'],
])('eventuallyAlways with %s', (_, is, faults, status) => {
  expect(verdict(eventuallyAlways('c', when(is), options), faults)?.status).toBe(status);
});

test.each([
  ['eventuallyAlways', (predicate) => eventuallyAlways('c', predicate, options)],
  ['leadsTo', (predicate) => leadsTo('c', () => true, predicate, options)],
])('%s keeps the result at the deadline among thousands', (_name, check) => {
  for (const healedAt of [0, 99_900, 100_000, 100_100, 300_000]) {
    const view = { now: 0, end: 900_000, healedAt, nodes: [], expectsFaults: () => view.now < healedAt };
    const checking = check(({ now }) => `at ${now}`).begin(view);
    for (; view.now < view.end; view.now += 100) checking.handled();
    expect(checking.finish().witness.sentence).toMatch(new RegExp(`at ${healedAt + 200_000}$`));
  }
});
