/** Runs that end late, end early, or must be repeated. */
import { describe, expect, test } from '@jest/globals';
import { always, ms, pause, run, s } from '../../sim/index.ts';
import { abortedResult, classifyError, orAborted } from '../../sim/run/aborted-run.ts';
import { reproOf } from '../../sim/run/repro.ts';
import { sharedBaseline, withSharedBaseline } from '../../sim/run/shared-baseline.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';
import { errorOf, finalCheck, idle, scenarioOf, ticker } from './ticking.ts';

const throwsAt = (tick, thrown = new Error('secret')) =>
  ticker((_ctx, ticks) => {
    if (ticks === tick) throw thrown;
  });

describe('an exploration', () => {
  const exploring = (until) => (world) => void (world.exploration.isRunning = () => world.now < until);

  test.each([
    [100, 100],
    [101, 1_100],
    [1_101, 2_100],
    [9_000, 2_500],
  ])('that needs %i ms extends the run to %i ms, in seconds up to the time limit', (needed, end) => {
    const checks = () => [finalCheck('sees the end', (view) => (view.end === ms(end) ? 'held' : 'violated'))];
    const more = { prepare: exploring(ms(needed)), checks, limits: { maxTime: ms(2_500) } };
    const actors = { a: ticker(undefined, ms(100)), b: ticker(undefined, s(1)) };
    const { engine } = run(scenarioOf(actors, { duration: ms(end) }));
    expect(run(scenarioOf(actors, more))).toMatchObject({ status: 'held', engine });
  });

  test('ends at an exception', () => {
    const result = orAborted(() => run(scenarioOf({ a: throwsAt(15) }, { prepare: exploring(Infinity) })));
    expect(result).toMatchObject({ status: 'violated', engine: { reached: ms(150) } });
  });
});

describe('an exception', () => {
  const process = { signal() {}, start() {} };

  test.each([
    ['a model', 'violated', defineModel(throwsAt(1))],
    ['a custom actor with a process', 'violated', { ...throwsAt(1), process }],
    ['the machine of a program', undefined, defineModel({ ...throwsAt(1), process })],
  ])('of %s gives the status %s', (_name, status, a) => {
    const error = errorOf(() => run(scenarioOf({ a })));
    expect([error.rule, abortedResult(error)?.status]).toEqual(['exception', status]);
  });

  test('keeps earlier violations and the times of faults, and lets no check hold', () => {
    const checks = () => [2, 9].map((limit) => always(`below ${limit}`, (view) => view.state('a').ticks < limit));
    const faults = [pause({ node: 'b', after: { node: 'a', fires: 'tick' }, for: 1 })];
    const result = orAborted(() => run(scenarioOf({ a: throwsAt(3), b: idle() }, { checks }), { faults }));
    expect(result.verdicts.map(({ status }) => status)).toEqual(['violated', 'violated', 'undecided']);
    expect(result.faults).toMatchObject([{ at: ms(10) + 1, timing: expect.any(String) }]);
  });

  test('is thrown even if the run cannot be described', () => {
    const cause = new Error('first');
    const error = errorOf(() => run(scenarioOf({ a: throwsAt(1, cause) }, { warnings: () => JSON.parse('') })));
    expect([error.cause, abortedResult(error)]).toEqual([cause, undefined]);
  });

  test('that is no Error is identified by its text without numbers', () => {
    const identityOf = (...args) => classifyError(errorOf(() => run(scenarioOf({ a: throwsAt(...args) }))));
    expect(identityOf(1, 'balance -1.5')).toEqual(identityOf(2, 'balance 20'));
    expect(identityOf(1, 'balance 1')).not.toEqual(identityOf(1, 'stock 1'));
  });
});

describe('a secret', () => {
  const hide = (text) => text.replaceAll('secret', '***');
  function mask(data) {
    if (!(data instanceof Error)) return JSON.parse(hide(JSON.stringify(data)));
    for (const error of [data, data.cause]) error.message = hide(error.message);
    return data;
  }
  const prepare = (world) => void (world.mask = mask);
  const a = ticker((ctx) => ctx.completed(ctx.invoked({ f: 'read' }), 'ok', 'secret'));

  test('is masked in an exception and in the run up to it', () => {
    const error = errorOf(() => run(scenarioOf({ a, b: throwsAt(2) }, { prepare })));
    expect(abortedResult(error).operations[0].output).toBe('***');
    expect(JSON.stringify([error.message, abortedResult(error)])).not.toContain('secret');
  });

  test.each([
    ['its own', (same) => same],
    ['a shared', withSharedBaseline],
  ])('is masked in the result, but not when a check reads %s baseline', (_name, share) => {
    let seen;
    const withoutFaults = ({ operations }) => void (seen = operations[0].output);
    const checks = () => [finalCheck('compares', () => 'violated', { withoutFaults })];
    const faults = [pause({ node: 'a', at: ms(50), for: 1 })];
    const { operations } = run(share(scenarioOf({ a }, { prepare, checks })), { faults });
    expect([operations[0].output, seen]).toEqual(['***', 'secret']);
  });

  test('is masked in the result of a shared baseline, whose world is not that of a rerun', () => {
    const worlds = [];
    const checks = () => [finalCheck('compares', () => 'violated', { withoutFaults() {} })];
    const scenario = scenarioOf({ a }, { checks, prepare: (world) => [prepare(world), worlds.push(world)] });
    const { result, unmasked } = sharedBaseline(withSharedBaseline(scenario), { seed: '1' }, run);
    expect(result.operations[0].output).toBe('***');
    expect(worlds.map((world) => world === unmasked.world)).toEqual([true, false]);
  });
});

describe('a run that may drop its history', () => {
  function request(ctx, count, background = false) {
    for (let i = 0; i < count; i++) ctx.completed(ctx.invoked({ f: 'read', background }), 'ok');
  }
  const open = { ...ticker((ctx) => request(ctx, 250)), waiting: () => [] };
  const closed = (tick, background) => ticker((ctx, ticks) => request(ctx, Number(ticks === tick), background));
  const reads = (view) => (view.operations.length === 2_501 ? 'held' : 'violated');
  const catches = (view) => (errorOf(() => view.operations) === undefined ? 'held' : 'violated');

  test.each([
    ['drops it despite a background job', closed(1, true), () => 'held', 0],
    ['keeps it for an early closed-loop request', closed(1), () => 'held', 2_501],
    ['restores it for a late closed-loop request', closed(10), () => 'held', 2_501],
    ['restores it for a check that reads it', closed(1, true), reads, 2_501],
    ['restores it for a check that catches the error', closed(1, true), catches, 2_501],
  ])('%s', (_name, other, statusOf, kept) => {
    const checks = () => [finalCheck('counts', statusOf)];
    const result = run(scenarioOf({ open, other }, { checks }), { history: 'auto' });
    expect([result.status, result.operations.length, reproOf(result).operations]).toEqual(['held', kept, 2_501]);
  });
});

test.each([
  [false, {}, 1],
  [true, {}, 0],
  [true, { recordsMetrics: true }, 1],
  [true, { followsWork: true }, 1],
])('if screening is %p, an audit with %j finishes %i times', (isScreening, flags, expected) => {
  const finished = [];
  const audits = () => [{ ...flags, begin: () => (verdicts) => ({ count: finished.push(verdicts) }) }];
  run(scenarioOf({ a: idle() }, { audits, prepare: (world) => Object.assign(world, { isScreening }) }));
  expect(finished).toHaveLength(expected);
});
