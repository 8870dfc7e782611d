import { describe, expect, test } from '@jest/globals';
import {
  always,
  defineActor,
  defineScenario,
  holds,
  ms,
  pause,
  profileNamed,
  run,
  s,
  searchSchedules,
  stall,
  type Fault,
  type NodeRef,
} from '../../sim/index.ts';
import { crash } from '../../sim/faults/constructors/index.ts';
import { heardFrom, runUnder, within } from './busy-world.ts';

interface Lock {
  acquire(p: { holder: string }): { token: number; term: number } | null;
}
interface Document {
  save(p: { token: number }): void;
}

const TERM = ms(500);

const lock = defineActor<{ holder: string; token: number; until: number }, Lock>({
  role: 'lock',
  init: () => ({ holder: '', token: 0, until: 0 }),
  on: {
    acquire(state, { holder }, ctx) {
      const now = ctx.clock.monotonic;
      if (now < state.until) return null;
      Object.assign(state, { holder, token: state.token + 1, until: now + TERM });
      return { token: state.token, term: TERM };
    },
  },
});

const NO_OLD_TOKEN = 'nobody saves under a lease that is over';

/** It takes what it is given: there is no fencing. */
const page = defineActor<{ newest: number; old: boolean }, Document>({
  role: 'document',
  init: () => ({ newest: 0, old: false }),
  on: {
    save(state, { token }) {
      state.old ||= token < state.newest;
      state.newest = Math.max(state.newest, token);
    },
  },
});

/** Looks at its lease and saves in one step, every 40 ms; it stops trusting the lease 50 ms before its end. */
const editor = (service: NodeRef<Lock>, target: NodeRef<Document>) =>
  defineActor<{ token: number; until: number }, object>({
    role: 'editor',
    init: () => ({ token: 0, until: 0 }),
    start: (_state, ctx) => ctx.setTimer('next', ms(40)),
    timers: {
      next(state, ctx) {
        ctx.setTimer('next', ms(40));
        const asked = ctx.clock.monotonic;
        if (asked < state.until) {
          ctx.send(target, 'save', { token: state.token });
          return;
        }
        ctx.spawn(
          (function* () {
            const grant = yield* ctx.call(service, 'acquire', { holder: ctx.self.id }, { deadline: s(20) });
            if (grant !== null)
              ctx.update((now) => Object.assign(now, { token: grant.token, until: asked + grant.term - ms(50) }));
          })(),
        );
      },
    },
  });

const unfenced = (faults: readonly Fault[] = []) =>
  defineScenario({
    name: 'unfenced-lock',
    question: 'Is a lease enough to write alone?',
    duration: s(10),
    build({ world }) {
      world.links({ latency: '1ms' });
      const service = world.node('lock', { actor: lock });
      const target = world.node('page', { actor: page });
      for (const name of ['ann', 'bob']) world.node(name, { actor: editor(service, target) });
    },
    nemesis: { limits: { spare: ['lock', 'page'] } },
    faults: () => faults,
    checks: () => [
      always(NO_OLD_TOKEN, (view) => !(view.state('page') as { old: boolean }).old, { roles: ['document'] }),
    ],
    expect: () => holds(),
    recovery: false,
  });

const violated = (fault: Fault): boolean =>
  run(unfenced([fault]), { seed: '1' }).verdicts.some(({ status }) => status === 'violated');

describe('a stall', () => {
  const instants = Array.from({ length: 60 }, (_, i) => s(1) + i * ms(17));
  const hits = (make: typeof stall | typeof pause): number =>
    instants.filter((at) => ['ann', 'bob'].some((node) => violated(make({ node, at, for: s(2) })))).length;

  test('comes between the look at a lease and the write, where no pause does', () => {
    expect(hits(pause)).toBe(0);
    expect(hits(stall)).toBeGreaterThan(30);
  });

  test('is drawn by the search, in the profile of pauses', () => {
    const found = (profile: string): number =>
      [...searchSchedules(unfenced(), { seed: '1', profile: profileNamed(profile), count: 40 })].filter((outcome) =>
        outcome.violated.includes(NO_OLD_TOKEN),
      ).length;
    expect(found('crashes')).toBe(0);
    expect(found('pauses')).toBeGreaterThan(5);
  });

  test('holds what the step has sent until it ends, and everything else as a pause does', () => {
    const run_ = runUnder([stall({ node: 'a', at: '105ms', for: '50ms' })]);
    // The step at 110 ms sends to both; the next ones wait for the end.
    for (const other of ['b', 'c']) {
      expect(within(heardFrom(run_, other, 'a'), ms(102), ms(155))).toBe(0);
      expect(heardFrom(run_, other, 'a').filter((at) => at === ms(156)).length).toBeGreaterThanOrEqual(1);
    }
    expect(within(heardFrom(run_, 'a', 'b'), ms(112), ms(154))).toBe(0);
    expect(run_.world.network.inFlight).toBe(run_.world.countInFlight());
  });

  test('stops a node once, and not at all when it sends nothing while the fault lasts', () => {
    const quiet = runUnder([stall({ node: 'a', at: '101.5ms', for: '1ms' })], { calls: false });
    expect(quiet.counts['F1']).toBe(0);
    const again = runUnder([stall({ node: 'a', at: '105ms' }), crash({ node: 'a', at: '120ms', for: '10ms' })]);
    expect(again.world.named('a').status).toBe('up');
    expect(within(heardFrom(again, 'b', 'a'), ms(200), ms(300))).toBeGreaterThan(5);
  });

  test('that a crash ends loses what was not sent', () => {
    const lost = runUnder([
      stall({ node: 'a', at: '105ms', for: '100ms' }),
      crash({ node: 'a', at: '122ms', for: '10ms' }),
    ]);
    // It is up again at 137 ms and ticks at 147, 157, …
    expect(within(heardFrom(lost, 'b', 'a'), ms(102), ms(147))).toBe(0);
    expect(heardFrom(lost, 'b', 'a')).not.toContain(ms(206));
    expect(lost.world.network.inFlight).toBe(lost.world.countInFlight());
  });
});
