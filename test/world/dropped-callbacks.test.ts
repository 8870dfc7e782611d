/** A run does not pass if a callback of the system did not run. */
import { pbkdf2, pbkdf2Sync, randomBytes } from 'node:crypto';
import { EventEmitter } from 'node:events';
import { readFile } from 'node:fs';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { gunzipSync, gzip, gzipSync } from 'node:zlib';
import { afterAll, expect, test } from '@jest/globals';
import { always, defineScenario, holds, profileNamed, run, sometimes } from '../../sim/index.ts';
import { ORIGINAL } from '../../sim/world/host/forwarders.ts';
import { searchSchedules } from '../../sim/search/index.ts';
import { gapsOf } from '../support/gaps.ts';

/** Another test file may have installed the forwarders, and these are the functions from before that. */
const real = (found) => found[ORIGINAL] ?? found;
const saved = { setTimeout: real(setTimeout), setImmediate: real(setImmediate), queueMicrotask };
const nothing = () => {};

let listening;
afterAll(() => listening?.port1.close());

const scenarioOf = (start, { build = nothing, holding = true, ...fields } = {}) =>
  defineScenario({
    name: 'dropping',
    question: 'Does it all run?',
    duration: '1s',
    build({ world }) {
      build();
      world.node('a', { actor: { role: 'owner', init: () => ({}), start: () => void start() } });
    },
    checks: () => [always('safe', () => holding), sometimes('booted', () => true)],
    expect: holds(),
    ...fields,
  });

function olderPromise() {
  let resolve;
  void new Promise((own) => (resolve = own)).then(nothing);
  return resolve;
}

test.each([
  ['then', 'a promise', () => Promise.resolve().then(nothing)],
  ['await', 'a promise', async () => void (await nothing())],
  ['timers/promises', 'a promise', () => sleep(1).then(nothing)],
  ['a promise from before the run', 'a promise', olderPromise()],
  ['queueMicrotask', 'queueMicrotask()', () => queueMicrotask(nothing)],
  ['nextTick', 'process.nextTick()', () => process.nextTick(nothing)],
  ['a stream', 'process.nextTick()', () => new Readable({ read: nothing }).on('data', nothing)],
  ['gzip', 'I/O', () => gzip('text', nothing)],
  ['a saved setTimeout', 'setTimeout()', () => saved.setTimeout.call(undefined, nothing, 5)],
  ['a saved setImmediate', 'setImmediate()', () => saved.setImmediate.call(undefined, nothing)],
  ['a saved queueMicrotask', 'queueMicrotask()', () => saved.queueMicrotask.call(undefined, nothing)],
  ['randomBytes', 'crypto.randomBytes()', () => randomBytes(1, nothing)],
  ['pbkdf2', 'I/O', () => pbkdf2('a', 'b', 1, 8, 'sha256', nothing)],
  ['a message port', 'I/O', () => (listening = new MessageChannel()).port1.on('message', nothing)],
  ['readFile', 'I/O', () => readFile(new URL(import.meta.url), nothing)],
])('%s makes a pass undecided', (_, subject, start) => {
  const result = run(scenarioOf(start));
  expect(result.status).toBe('undecided');
  expect(gapsOf(result)).toContainEqual(expect.objectContaining({ code: 'host-async', subject }));
});

test('the verdict names the line', () => {
  const [{ message }] = gapsOf(run(scenarioOf(() => queueMicrotask(nothing))));
  expect(message).toMatch(/^dropped-callbacks\.test\.ts:\d+: /);
});

test.each([
  ['a timer', () => setTimeout(nothing, 5)],
  ['a promise', () => Promise.resolve().then(nothing)],
])('%s in build makes a pass undecided', (_, build) => {
  expect(run(scenarioOf(nothing, { build })).status).toBe('undecided');
});

test.each([
  ['a pending promise', () => new Promise(nothing)],
  ['an async function without await', async () => {}],
  ['an event emitter', () => new EventEmitter().on('x', nothing).emit('x')],
  ['synchronous crypto', () => [pbkdf2Sync('a', 'b', 1, 8, 'sha256'), randomBytes(4)]],
  ['synchronous compression', () => gunzipSync(gzipSync('text'))],
  ['structuredClone', () => structuredClone({})],
  ['a warning of Node', () => process.emitWarning('a test of Orrery', { type: 'TestWarning' })],
  ['a write to stdout', () => process.stdout.write('')],
  ['a saved timer that is cleared', () => clearTimeout(saved.setTimeout.call(undefined, nothing, 5))],
  ['a saved timer after the end', () => saved.setTimeout.call(undefined, nothing, 5_000).unref()],
])('%s drops nothing', (_, start) => {
  expect(run(scenarioOf(start)).status).toBe('held');
});

test('a violation stays a violation', () => {
  expect(run(scenarioOf(() => queueMicrotask(nothing), { holding: false })).status).toBe('violated');
});

test('harmlessCallbacks accepts only the listed kinds', () => {
  const start = () => queueMicrotask(nothing);
  const accepted = run(scenarioOf(start, { harmlessCallbacks: ['queueMicrotask()'] }));
  expect([accepted.status, accepted.actorWarnings]).toEqual(['held', undefined]);
  expect(run(scenarioOf(start, { harmlessCallbacks: ['a promise'] })).status).toBe('undecided');
});

test.each([[['promises']], ['a promise']])('harmlessCallbacks rejects %j', (harmlessCallbacks) => {
  expect(() => scenarioOf(nothing, { harmlessCallbacks })).toThrow(/harmlessCallbacks/);
});

test('in a search, a schedule that drops a callback is undecided, and the others hold', () => {
  // Only a node that has crashed boots after the start.
  const scenario = scenarioOf(() => Date.now() > Date.UTC(2030, 0) && queueMicrotask(nothing));
  const outcomes = [...searchSchedules(scenario, { seed: '1', count: 30, profile: profileNamed('mixed') })];
  expect(new Set(outcomes.map(({ status }) => status))).toEqual(new Set(['held', 'undecided']));
});
