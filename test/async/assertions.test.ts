/** `orrery/assert` works in async nodes, in actors and in the code of a scenario. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { assertHolds } from '../../entries/assert-holds.ts';
import { always, sometimes, unreachable } from '../../programs/assert/index.ts';
import { always as invariant, crash, defineActor, defineScenario, holds, inOwnTurn, ms } from '../../sim/index.ts';
import { run, s } from '../../sim/index.ts';
import { inBuild } from '../../programs/os/base/in-build.ts';
import { temporaryFolders } from '../support/folders.ts';
import { now, play, scenarioOf, sleep } from './play.ts';

const newFolder = temporaryFolders('async-assertions');
const checks = () => [];
const statusesOf = ({ verdicts }) => Object.fromEntries(verdicts.map(({ check, status }) => [check, status]));
const HERE = /assertions\.test\.ts:\d+/;

test('each assertion is a check, and the node continues after a violation', async () => {
  const main = async () => {
    always(true, 'kept');
    sometimes(false, 'missed');
    await sleep(100);
    always(false, 'broken', { balance: -7 });
    await sleep(100);
    always(false, 'broken');
    sometimes(true, 'met');
    unreachable('reached');
  };
  const result = await play(main, { checks });
  expect(statusesOf(result)).toEqual({
    'always: broken': 'violated',
    'always: kept': 'held',
    'sometimes: met': 'held',
    'unreachable: reached': 'violated',
  });
  expect(result.notApplicable).toMatchObject([{ check: 'sometimes: missed', unmet: true }]);
  const { witness, message } = result.verdicts[0];
  expect(witness).toMatchObject({ at: ms(100), nodes: ['a'] });
  for (const part of [HERE, /balance: -7/]) expect(message).toMatch(part);
});

test('a violation survives a crash', async () => {
  const faults = [crash({ node: 'a', at: s(1), for: s(1) })];
  expect((await play(() => always(now() > 0, 'late'), { checks, faults })).status).toBe('violated');
});

test.each([
  ['no message', () => always(true)],
  ['a function', () => always(() => false, 'a')],
  ['a promise', () => always(Promise.resolve(false), 'a')],
])('an assertion with %s makes the run undecided', async (_, main) => {
  const { status, verdicts } = await play(main, { checks });
  expect([status, verdicts[0].message]).toEqual(['undecided', expect.stringMatching(HERE)]);
});

test('a fault can wait for an assertion', async () => {
  const faults = [crash({ node: 'a', after: { node: 'a', reaches: 'sometimes: ready' }, for: s(1) })];
  const result = await play(() => sleep(700).then(() => sometimes(true, 'ready')), { checks, faults });
  expect(Math.round(result.faults[0].at / 1_000)).toBe(700);
});

test('a snapshot does not count', async () => {
  const main = (node) => (always(true, 'a'), node.show(() => ({ part: { toJSON: () => always(false, 'a') } })));
  expect((await play(main, { checks, record: true })).verdicts).toEqual((await play(main, { checks })).verdicts);
});

test('a run inside another has its own assertions', async () => {
  const main = (node) => {
    void node.operation({ f: 'slow' }, () => sleep(1).then(() => sleep(7_000)));
    void node.operation({ f: 'fast' }, () => 1);
    setInterval(() => always(now() <= 5_000, 'in time'), 1_000);
  };
  expect((await play(main, { checks })).status).toBe('held');
});

test('assertions do nothing after a run, even one that has thrown', async () => {
  const around = () => JSON.parse('');
  await expect(play(() => {}, { around })).rejects.toThrow();
  expect('orrery' in globalThis).toBe(false);
  always(false, 'outside');
  expect((await play(() => {})).status).toBe('held');
});

describe.each([
  [true, 'held'],
  [false, 'violated'],
])('the condition %s', (condition, status) => {
  const assert = () => always(condition, 'a');
  const scenario = ({ start = () => {}, build = () => {}, check = () => {} }) =>
    defineScenario({
      name: 'probe',
      question: 'Is the assertion evaluated?',
      duration: '1s',
      build({ world }) {
        build();
        world.node('n', { actor: defineActor({ role: 'server', init: () => ({}), start }) });
      },
      checks: () => [invariant('nothing', () => (check(), true))],
      expect: holds(),
    });

  test.each([
    ['start', ['n']],
    ['build', []],
    ['check', []],
  ])('is evaluated in the %s of a scenario with actors', (place, nodes) => {
    const verdict = run(scenario({ [place]: assert })).verdicts.find(({ check }) => check === 'always: a');
    expect([verdict.status, verdict.witness?.nodes ?? nodes]).toEqual([status, nodes]);
  });

  test("is evaluated in a node's file, whose copy of the module has other globals under Jest", async () => {
    const folder = newFolder();
    const main = join(folder, 'peer.ts');
    copyFileSync(inBuild('programs/assert/index.cjs'), join(folder, 'assert.cjs'));
    // Node loads a computed name itself, as it does orrery/assert, which in this repository would be the source.
    const load = "const { always } = require(['.', 'assert.cjs'].join('/'));";
    writeFileSync(main, `${load}\nexport default () => always(${condition}, 'a');`);
    const [verdict] = (await play({ main }, { checks })).verdicts;
    expect([verdict.status, verdict.message.includes('peer.ts:2')]).toEqual([status, !condition]);
  });
});

test('a search finds an assertion that only a fault violates', async () => {
  const search = (isBroken) => () =>
    assertHolds(
      scenarioOf(() => always(!isBroken || now() === 0, 'boots once'), { checks }),
      { seed: '1', schedules: 10, profile: 'crashes', out: newFolder() },
    );
  await expect(inOwnTurn(search(true))).rejects.toThrow('always: boots once');
  await inOwnTurn(search(false));
});
