/** Which of the host's callbacks count as dropped. The resources stand for those that Node reports during a run. */
import { expect, test } from '@jest/globals';
import { ms } from '../../sim/index.ts';
import { actorWarning, mergeActorWarnings } from '../../sim/world/guards/actor-warning.ts';
import { DroppedCallbacks } from '../../sim/world/guards/dropped-callbacks.ts';
import { SimulatedHost } from '../../sim/world/host/simulated-host.ts';
import { newWorld } from '../support/bare-world.ts';

const PLACES = {
  node: { node: {}, running: true },
  build: { running: false },
  check: { running: true },
  snapshot: { running: true, isObserving: true },
};

/** Returns the callbacks of a run that calls `act` at 10 ms, and ends at 20 ms. */
function after(place, act) {
  const { node, running, isObserving = false } = PLACES[place];
  const world = { now: ms(10), running, guards: { traces: 0, isObserving } };
  const dropped = new DroppedCallbacks({ node, world, isInTurn: false, site: SimulatedHost.prototype.site });
  act(dropped);
  world.now = ms(20);
  return dropped;
}
const subjectsOf = (warnings) => warnings.map(({ subject }) => subject);
const referenced = (hasRef) => ({ _destroyed: false, hasRef: () => hasRef });

test.each([
  ['node', 'Timeout', { _idleTimeout: 10.5 }, ['setTimeout()']],
  ['node', 'Timeout', { _idleTimeout: 11 }, []],
  ['node', 'Timeout', { _idleTimeout: 1, _repeat: 1 }, ['setInterval()']],
  ['node', 'Timeout', { _idleTimeout: 1, _destroyed: true }, []],
  ['node', 'Immediate', {}, ['setImmediate()']],
  ['check', 'Immediate', {}, ['setImmediate()']],
  ['snapshot', 'Immediate', {}, []],
  ['build', 'TCPWRAP', {}, ['I/O']],
  ['check', 'TCPWRAP', {}, []],
  ['node', 'MESSAGEPORT', referenced(true), ['I/O']],
  ['node', 'MESSAGEPORT', referenced(false), []],
  ['check', 'MESSAGEPORT', referenced(true), []],
  ['node', 'HASHREQUEST', { ondone() {} }, ['I/O']],
  ['check', 'HASHREQUEST', { ondone() {} }, []],
  ['node', 'RANDOMBYTESREQUEST', { ondone() {} }, []],
  ['node', 'ZLIB', { ondone() {}, ...referenced(true) }, []],
])('in a %s, a resource %s with %j drops %j', (place, type, resource, subjects) => {
  expect(subjectsOf(after(place, (dropped) => dropped.resourceCreated(type, resource)).drops())).toEqual(subjects);
});

test.each([
  ['is pending', referenced(true), 1],
  ['has no reference', referenced(false), 0],
  ['has been cleared', { ...referenced(true), _destroyed: true }, 0],
  ['is a browser’s number', 7, 0],
])('a timer that a module sets while it loads, and that %s', (_, timer, count) => {
  const dropped = after('build', (own) => expect(own.noteEarlyTimer('setTimeout()', timer)).toBe(timer));
  expect(dropped.drops()).toHaveLength(count);
});

test('a timer of build that is due after the end is not dropped', () => {
  const timer = { ...referenced(true), _idleTimeout: 60_000 };
  const act = (dropped) => [dropped.resourceCreated('Timeout', timer), dropped.noteEarlyTimer('setTimeout()', timer)];
  expect(after('build', act).drops()).toEqual([]);
});

test('only a timer of this run is cancelled', () => {
  const disposed = [];
  const [own, older] = ['own', 'older'].map((name) => ({ [Symbol.dispose]: () => disposed.push(name) }));
  const dropped = after('node', (one) => one.resourceCreated('Immediate', own));
  const results = [own, older, 7].map((handle) => dropped.cancelHostTimer(handle));
  expect([results, disposed, dropped.drops()]).toEqual([[true, false, false], ['own'], []]);
});

test('the first calls get their source line, and a flood of them takes no more stack traces', () => {
  const flood = (type) =>
    after('node', (dropped) => Array.from({ length: 500 }, () => dropped.resourceCreated(type, {})));
  for (const type of ['Immediate', 'Microtask']) {
    const sources = flood(type)
      .drops()
      .map(({ source }) => source);
    expect([sources[0], sources.filter(Boolean).length < 100]).toEqual([
      expect.stringMatching(/^callback-requests/),
      true,
    ]);
  }
});

test('each cause has its own advice', () => {
  const adviceOf = ([place, kind]) =>
    after(place, (dropped) => dropped.note(kind))
      .drops()[0]
      .message.split(': ')
      .at(-1);
  const advice = [
    ['node', 'I/O'],
    ['node', 'a promise'],
    ['node', 'setTimeout()'],
    ['build', 'setTimeout()'],
  ].map(adviceOf);
  expect(advice).toEqual(
    [/machines\(\)/, /asyncNodes\(\)/, /orrery\/test/, /\binit\b/].map((name) => expect.stringMatching(name)),
  );
});

test.each([
  ['node', undefined, 0],
  ['build', undefined, 0],
  ['node', {}, 1],
])('a promise that settles in a %s, with the parent %j, gives %i gaps', (place, parent, count) => {
  const promise = {};
  const dropped = after(place, (own) => [own.promiseCreated(promise, parent), own.promiseSettled(promise)]);
  expect(dropped.gaps()).toHaveLength(count);
});

test('an intended gap is dropped, and an accepted one is a warning', () => {
  const { guards, exceptions } = newWorld();
  const gaps = ['I/O', 'a promise', 'setTimeout()'].map((subject) =>
    actorWarning('host-async', subject, undefined, subject),
  );
  guards.inSource = { mistakes: [], gaps };
  exceptions.set('host-async I/O', 'intended').set('host-async a promise', 'accepted');
  expect([subjectsOf(guards.gaps()), subjectsOf(guards.warnings())]).toEqual([['setTimeout()'], ['a promise']]);
});

test('merging keeps one warning for each line, and one without a line only if there is no other', () => {
  const kept = [
    actorWarning('host-time', 'x', 'a.ts:1', 'first'),
    actorWarning('host-time', 'x', 'a.ts:2', 'first'),
    actorWarning('host-random', 'x', undefined, 'other code'),
    actorWarning('host-time', 'y', undefined, 'other subject'),
  ];
  const all = [
    ...kept,
    ...kept,
    actorWarning('host-time', 'x', undefined, 'A'),
    actorWarning('host-time', 'x', 'a.ts:1', 'second'),
  ];
  expect([all, all.toReversed()].map(mergeActorWarnings)).toEqual([kept, kept]);
});
