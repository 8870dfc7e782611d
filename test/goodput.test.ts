import { describe, expect, test } from '@jest/globals';
import {
  crash,
  defineActor,
  defineScenario,
  diskSlow,
  explore,
  holds,
  profileNamed,
  run,
  s,
  slow,
  type Fault,
  type Scenario,
} from '../sim/index.ts';

interface Serving {
  ask(payload: object): object;
}

/**
 * A server that receives ten requests per second until `until`. From `failsAt`, it rejects all requests even without
 * faults.
 */
const service = (options: { failsAt?: number; until?: number; clients?: boolean } = {}): Scenario => {
  const { failsAt = 60, until = 60, clients = true } = options;
  const server = defineActor<object, Serving>({
    role: 'server',
    init: () => ({}),
    flows: {
      *ask(_payload, ctx) {
        yield* ctx.work('1ms');
        if (ctx.clock.monotonic >= s(failsAt)) yield* ctx.sleep('30s');
        return {};
      },
    },
  });
  return defineScenario({
    name: 'service',
    question: 'Does goodput return?',
    duration: s(20),
    build({ world }) {
      const target = world.node('server', { actor: server });
      const client = defineActor<object, object>({
        role: 'client',
        init: () => ({}),
        start: (_state, ctx) => ctx.setTimer('ask', '100ms'),
        timers: {
          ask(_state, ctx) {
            if (ctx.clock.monotonic >= s(until)) return;
            ctx.setTimer('ask', '100ms');
            ctx.spawn(
              (function* () {
                const id = ctx.invoked({ f: 'ask', key: '' });
                try {
                  yield* ctx.call(target, 'ask', {}, { timeout: '200ms' });
                  ctx.completed(id, 'ok');
                } catch {
                  ctx.completed(id, 'info');
                }
              })(),
            );
          },
        },
      });
      if (clients) world.node('client', { actor: client });
      return {};
    },
    nemesis: { limits: { roles: { server: ['disk'], client: [] } } },
    checks: () => [],
    expect: holds(),
  });
};

const idle: Fault = diskSlow({ node: 'server', at: s(6), for: s(1), factor: 10 });
const judged = (scenario: Scenario, ...faults: Fault[]) => run(scenario, { seed: 'x', faults });

describe('goodput that is down after the faults', () => {
  test('is not attributed to them if it is also down without them', () => {
    expect(judged(service(), idle).status).toBe('held');
    expect(judged(service({ failsAt: 8 }), idle)).toMatchObject({
      status: 'undecided',
      verdicts: [{ unjudged: true, message: expect.stringContaining('goodput falls without the faults too') }],
    });
  });

  test('is attributed to them if it is up without them', () => {
    const lasting = { ...slow({ node: 'server', at: s(6), factor: 10_000 }), stays: true as const };
    expect(judged(service(), lasting).status).toBe('violated');
  });

  test('produces no finding that names a fault without effect', () => {
    const search = explore(service({ failsAt: 8 }), {
      seed: 'x',
      profile: profileNamed('disks'),
      strategy: 'random',
      count: 4,
    });
    for (;;) {
      const step = search.next();
      if (step.done !== true) continue;
      expect(step.value).toMatchObject({ findings: [], violated: 0 });
      expect(step.value.unjudged).toBeGreaterThan(0);
      return;
    }
  });
});

describe('the default recovery check', () => {
  const fault = crash({ node: 'server', at: s(6), for: s(1) });

  test('is omitted if there are no clients', () => {
    expect(judged(service({ clients: false }), fault).verdicts).toEqual([]);
  });

  test('says nothing if the clients send nothing after the faults', () => {
    expect(judged(service({ until: 8 }), fault)).toMatchObject({ verdicts: [], diagnostics: [] });
  });
});
