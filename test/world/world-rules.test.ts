/** Names, link settings, operation limits, and the work that a crash cancels. */
import { describe, expect, test } from '@jest/globals';
import { ConfigError, SimulationError } from '../../sim/base/errors.ts';
import { ms, NEVER } from '../../sim/base/time.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { crash, stall } from '../../sim/index.ts';
import { CallError } from '../../sim/world/calls/call-error.ts';
import { OperationWithheld } from '../../sim/world/clients/operation-limits.ts';
import { carrying } from '../../sim/world/clients/request-sequence.ts';
import { World } from '../../sim/world/world.ts';
import { drive, logOf, newWorld, runner } from '../support/bare-world.ts';

const actor = { role: 'idle', init: () => ({}), on: { ping: () => ({}) } };

function started(options = {}) {
  const world = new World({ seed: 'test', ...options });
  world.node('n', { actor });
  world.start();
  return { world, ctx: world.named('n').ctx };
}

test('a world rejects an invalid name, a duplicate node and an unreachable time', () => {
  const { world } = started();
  for (const name of ['', 7, 'x'.repeat(101)]) expect(() => world.ref(name)).toThrow(ConfigError);
  expect(world.ref('x'.repeat(100)).index).toBe(1);
  expect(() => world.node('n', { actor })).toThrow(SimulationError);
  expect(() => world.at(NEVER, { fire() {} })).toThrow(SimulationError);
  expect(() => world.at(NEVER - 1, { fire() {} })).not.toThrow();
});

test('a link has the most specific of its settings, and inherits the rest', () => {
  const world = newWorld();
  const places = ['eu 1', 'eu 1', 'eu 2', 'us 1', 'asia 1'].map((place) => place.split(' '));
  const refs = places.map(([region, zone], i) => world.node(`n${i}`, { actor, region, zone }));
  world.links({
    reorderWindow: 1,
    loss: 0.5,
    betweenZones: { reorderWindow: 2 },
    betweenRegions: { reorderWindow: 3 },
  });
  world.links({ regions: [{ between: ['us', 'eu'], reorderWindow: 4 }] });
  world.links({ pairs: [{ from: refs[0], to: refs[3], reorderWindow: 5 }] });
  world.links({ pairs: [{ from: refs[0], to: refs[3], duplicate: 1 }] });
  const laws = world.nodes.map((from) => world.nodes.map((to) => world.topology.law(from, to)));
  const windows = laws.map((row) => row.map(({ reorderWindow }) => reorderWindow).join(''));
  expect(windows).toEqual(['11253', '11243', '22143', '44413', '33331']);
  expect(laws.flat().every(({ loss }) => loss === 0.5)).toBe(true);
});

test.each([
  [{ before: 2 }, [0, 1, 3]],
  [{ before: 0, keepsJobs: true }, [0, 3]],
  [{ perClient: { n: 1 } }, [0, 3]],
  [{ perClient: { n: 1 }, keepsJobs: true }, [0, 1, 3]],
  [{ perClient: { other: 0 } }, [0, 1, 2, 3]],
])('of a job, two requests and an essential operation, the limits %j admit %j', (operations, expected) => {
  const { world, ctx } = started({ operations });
  const admitted = [];
  for (const [at, kind] of [{ background: true }, {}, {}, { essential: true }].entries()) {
    drive(world, at);
    try {
      ctx.invoked({ f: 'write', ...kind });
      admitted.push(at);
    } catch (error) {
      if (!(error instanceof OperationWithheld)) throw error;
    }
  }
  expect(admitted).toEqual(expected);
});

test('the digest depends on each outcome and output, but not on the wording of an error', () => {
  const digestOf = (outcome, output) => {
    const { world, ctx } = started();
    ctx.completed(ctx.invoked({ f: 'read' }), outcome, output);
    return world.digest.hex();
  };
  const error = (code, message) => new CallError('timeout', code, message, false);
  const outputs = [undefined, 1, 2, 'a', 'b', [1], [2], error('x', 'old'), error('y', 'old')];
  const digests = ['ok', 'fail', 'info'].flatMap((outcome) => outputs.map((output) => digestOf(outcome, output)));
  expect(new Set(digests).size).toBe(digests.length);
  expect(digestOf('info', error('y', 'new'))).toBe(digests.at(-1));
});

test.each([2_000, 2_001, 4_500])('of %d printed lines, the last 2,000 are kept and the rest counted', (count) => {
  const { world, ctx } = started();
  for (let i = 0; i < count; i++) ctx.print(`${i}`);
  const { lines, omitted } = world.output.toJSON();
  expect([lines.length, omitted, Number(lines[0].text)]).toEqual([2_000, count - 2_000, count - 2_000]);
});

test('the discovered routes move to the first request sequence that remains', () => {
  const source = { route: 'a', discovered: { load: 1 } };
  expect(carrying(source, [{ route: 'b' }, source])).toEqual([{ ...source, route: 'b' }, { route: 'a' }]);
  expect(carrying(undefined, [source])).toEqual([source]);
});

describe('the end of a process', () => {
  test('cancels the flows that it spawns after its exit', () => {
    const lines = logOf(function* (ctx, log) {
      function* announce(line) {
        log(line);
        yield* ctx.sleep(1);
      }
      yield* ctx.sleep(1);
      ctx.spawn(announce('before'));
      ctx.exit('done');
      ctx.spawn(announce('after'));
    });
    expect(lines).toEqual(['before']);
  });

  test('voids its permits, so that releasing one later does not enlarge the pool', () => {
    const permits = [];
    function* body(ctx, log) {
      permits.push(yield* ctx.acquire('slots'));
      if (permits.length === 1) return ctx.exit('done');
      permits[0].release();
      log((yield* ctx.attempt(ctx.acquire('slots', 1))).error?.code);
    }
    expect(logOf(body, { pools: { slots: 1 }, supervisor: {} })).toEqual(['pool-timeout']);
  });

  test.each([
    ['stream', 'reset', ms(152)],
    ['datagram', 'timeout', ms(200)],
  ])('loses a stalled response: on a %s link, the caller gets a %s', (transport, kind, at) => {
    const world = newWorld();
    world.links({ transport });
    const server = world.node('server', { actor });
    world.node('client', {
      actor: runner(function* (ctx, log) {
        const { error } = yield* ctx.attempt(ctx.call(server, 'ping', {}, { timeout: ms(200) }));
        log([error?.kind, error?.definite, world.now]);
      }),
    });
    const faults = [stall({ node: 'server', at: 1, for: '100ms' }), crash({ node: 'server', at: '50ms', for: '1ms' })];
    new Injector(world, schedule(faults)).arm();
    drive(world, ms(500));
    expect(world.named('client').state).toEqual([[kind, false, at]]);
  });
});
