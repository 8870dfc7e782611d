import { describe, expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import * as plan from '../../sim/faults/constructors/index.ts';
import { parseFault } from '../../sim/faults/core/fault.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { defineActor } from '../../sim/world/actors/actor.ts';
import type { CallError } from '../../sim/world/calls/call-error.ts';
import { versionedServer } from '../../models/index.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';
import { runUnder } from './busy-world.ts';

interface Counting {
  add(request: object): void;
  health(request: object): string;
}

/** Sends 1,000 requests to a counter that switches to v2 halfway. Returns its effects and the responses. */
function releasedCounter(harm) {
  const world = newWorld();
  const counter = defineActor<{ count: number }, Counting>({
    role: 'counter',
    init: () => ({ count: 0 }),
    start: (_state, ctx) => ctx.runs('v1'),
    on: {
      add(state, _request, ctx) {
        if (++state.count === 500) ctx.runs('v2');
      },
      health: () => 'ok',
    },
  });
  const target = world.node('counter', { actor: counter });
  const answers: string[] = [];
  let health = '';
  let scraped = '';
  const asker = runner(function* (ctx) {
    for (let i = 0; i < 1_000; i++) {
      try {
        yield* ctx.call(target, 'add', {});
        answers.push('ok');
      } catch (error) {
        const { code, definite } = error as CallError;
        answers.push(definite ? 'refused' : code);
      }
    }
    health = yield* ctx.call(target, 'health', {});
    scraped = JSON.stringify(yield* ctx.forward(target as never, '/metrics', {}));
  });
  world.node('asker', { actor: asker });
  new Injector(world, schedule([plan.badVersion({ at: 0, nodes: target, ...harm })])).arm();
  drive(world, s(10));
  return { effects: (world.named('counter').state as { count: number }).count, answers, health, scraped };
}

describe('a bad version', () => {
  test('reports its metrics like a good one', () => {
    expect(releasedCounter({ errors: 1 }).scraped).toContain('counters');
  });

  test('fails the given fraction of requests after processing them, and looks healthy', () => {
    const { effects, answers, health } = releasedCounter({ errors: 0.3 });
    expect([effects, health]).toEqual([1_000, 'ok']);
    expect(Math.abs(answers.filter((code) => code === 'error').length / 1_000 - 0.3)).toBeLessThan(0.06);
  });

  test('is bad only while a node runs it', () => {
    // The counter switches to v2 halfway.
    const share = (version: string) =>
      releasedCounter({ errors: 1, version }).answers.filter((code) => code === 'error').length / 1_000;
    expect([share('v1'), share('v2'), share('v3')].map((x) => Math.round(10 * x))).toEqual([5, 5, 0]);
  });

  test('is rolled out node by node', () => {
    const fault = plan.badVersion({ at: 0, for: s(1), nodes: ['a', 'b'], stagger: ms(500), factor: 20 });
    const run = runUnder([fault], { until: s(1) - 1 });
    const slowed = (node: string) => run.seen(node).worked.length;
    expect(slowed('a')).toBeLessThan(slowed('b'));
  });

  test('crashes repeatedly after running for a while, and stays up once it is rolled back', () => {
    const fault = plan.badVersion({ at: ms(100), for: ms(500), nodes: ['a'], diesAfter: ms(100), down: ms(20) });
    const status = (at: number) => runUnder([fault], { until: at }).world.named('a').status;
    expect([150, 205, 240, 325, 350, 620].map((at) => status(ms(at)))).toEqual([
      'up',
      'crashed',
      'up',
      'crashed',
      'up',
      'up',
    ]);
  });

  test('must have at least one effect', () => {
    expect(() => plan.badVersion({ at: 0, nodes: 'a' })).toThrow(
      'bad-version.errors: got undefined, expected at least one of errors, factor and diesAfter',
    );
    expect(() => parseFault({ kind: 'bad-versions', at: 0 }, 'fault')).toThrow('did you mean "bad-version"?');
  });

  test('must be a version that the nodes declare, if they declare any', () => {
    const world = newWorld();
    const versions = { v1: {}, v2: {} };
    world.node('s', { actor: versionedServer({ versions, version: 'v1' }) });
    const fault = plan.badVersion({ at: 0, nodes: '*', version: 'v3', errors: 1 });
    expect(() => new Injector(world, schedule([fault]))).toThrow('faults[0].version: got "v3", expected one of v1, v2');
  });
});
