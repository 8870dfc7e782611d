/** Tests of many calls to one peer, on a shared connection or on one connection each. */
import { expect, test } from '@jest/globals';
import { constant, defineActor, ms, s, World, type Context } from '../../../sim/internal.ts';
import { initialRpcState, RpcHost, type HasCalls, type RpcEvent, type StreamProtocol } from '../../../models/index.ts';
import { drive } from '../../support/bare-world.ts';

const CALLS = 8;
const ROUND_TRIP = ms(20);

interface CallerState extends HasCalls {
  names: string[];
  answers: number;
  late: number;
  connections: number;
}

/**
 * Eight calls each send a message every 20 ms and get an immediate response. Returns the fraction of late responses at
 * 1 % segment loss.
 */
function lateShare(shares: boolean): { readonly late: number; readonly connections: number; readonly left: number } {
  const world = new World({ seed: 'fate' });
  world.links({ latency: constant(ROUND_TRIP / 2), loss: 0.01 });
  const to = world.ref<StreamProtocol>('server');
  const answering = new RpcHost<HasCalls>();
  const answer = (state: HasCalls, events: readonly RpcEvent[], ctx: Context<HasCalls>): void => {
    for (const { kind, call, value } of events) {
      if (kind === 'message') answering.send(state, call, value, ctx);
      if (kind === 'finish') answering.end(state, call, 'ok', ctx);
    }
  };
  world.node(to, {
    actor: defineActor<HasCalls, StreamProtocol>({
      role: 'server',
      init: initialRpcState,
      on: {
        segment: (state, { from, segment }, ctx) => answer(state, answering.received(state, from, segment, ctx), ctx),
      },
      timers: { stream: (state, ctx) => answer(state, answering.due(state, ctx), ctx) },
    }),
  });
  const asking = new RpcHost<CallerState>({ multiplex: shares });
  const note = (state: CallerState, events: readonly RpcEvent[], ctx: Context<CallerState>): void => {
    for (const { kind, value } of events) {
      if (kind !== 'message') continue;
      state.answers++;
      if (ctx.clock.monotonic - (value as number) > 1.5 * ROUND_TRIP) state.late++;
    }
  };
  world.node('caller', {
    actor: defineActor<CallerState, StreamProtocol>({
      role: 'caller',
      init: () => ({ ...initialRpcState(), names: [], answers: 0, late: 0, connections: 0 }),
      start(state, ctx) {
        for (let i = 0; i < CALLS; i++) state.names.push(asking.open(state, to, 'echo', ctx));
        state.connections = state.streams.size;
        ctx.setTimer('say', s(1));
      },
      on: { segment: (state, { from, segment }, ctx) => note(state, asking.received(state, from, segment, ctx), ctx) },
      timers: {
        stream: (state, ctx) => note(state, asking.due(state, ctx), ctx),
        say(state, ctx) {
          const isOver = ctx.clock.monotonic > s(16);
          for (const call of state.names)
            if (isOver) asking.finish(state, call, ctx);
            else asking.send(state, call, ctx.clock.monotonic, ctx);
          if (!isOver) ctx.setTimer('say', ms(20));
        },
      },
    }),
  });
  drive(world, s(100));
  const { late, answers, connections, streams, lingering } = world.named('caller').state as CallerState;
  expect(answers).toBeGreaterThan(5_000);
  return { late: late / answers, connections, left: streams.size + (lingering?.size ?? 0) };
}

test('a loss delays all calls on a shared connection, but only one call with separate connections @slow', () => {
  const shared = lateShare(true);
  const apart = lateShare(false);
  expect([shared.connections, apart.connections]).toEqual([1, CALLS]);
  expect(shared.late).toBeGreaterThan(4 * apart.late);
  // The shared connection stays open for the next call. Separate connections close with their calls.
  expect([shared.left, apart.left]).toEqual([1, 0]);
});
