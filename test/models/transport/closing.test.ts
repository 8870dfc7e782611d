/** Tests of flow control and of closing a connection. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { constant, defineActor, ms, s, World, type Context, type NodeRef } from '../../../sim/internal.ts';
import {
  StreamHost,
  type HasStreams,
  type StreamEvent,
  type StreamOptions,
  type StreamProtocol,
} from '../../../models/index.ts';
import { crash } from '../../../sim/world/nodes/lifecycle.ts';
import { drive } from '../../support/bare-world.ts';

interface TalkerState extends HasStreams {
  key: string;
  heard: unknown[];
  events: string[];
  most: number;
}

interface TalkerOptions {
  readonly to?: NodeRef<StreamProtocol>;
  /** The number of messages that it sends once connected, before closing its direction. */
  readonly says: number;
  /** The interval between reads. With 0, messages are delivered immediately. */
  readonly reads?: number;
  readonly stream?: StreamOptions;
}

/** Creates an actor that sends its numbers, closes its direction and records what the peer sends. */
function talker({ to, says, reads = 0, stream }: TalkerOptions) {
  const host = new StreamHost<TalkerState>({ retries: 20, maxTimeout: '1s', ...stream });
  const note = (state: TalkerState, events: readonly StreamEvent[], ctx: Context<TalkerState>): void => {
    for (const { kind, key, payload } of events) {
      if (kind === 'message') state.heard.push(payload);
      else if (kind !== 'readable') state.events.push(kind);
      if (kind !== 'opened') continue;
      state.key = key;
      for (let i = 0; i < says; i++) host.write(state, key, i, ctx);
      host.close(state, key, ctx);
    }
    for (const { inbox = [] } of state.streams.values()) state.most = Math.max(state.most, inbox.length);
  };
  return defineActor<TalkerState, StreamProtocol>({
    role: 'talker',
    init: () => ({ streams: new Map(), key: '', heard: [], events: [], most: 0 }),
    start(state, ctx) {
      if (to !== undefined) host.connect(state, to, ctx);
      if (reads > 0) ctx.setTimer('read', reads);
    },
    on: { segment: (state, { from, segment }, ctx) => note(state, host.received(state, from, segment, ctx), ctx) },
    timers: {
      stream: (state, ctx) => note(state, host.due(state, ctx), ctx),
      read(state, ctx) {
        ctx.setTimer('read', reads);
        const next = host.read(state, state.key, ctx);
        if (next !== undefined) state.heard.push(next[0]);
      },
    },
  });
}

function talk(a: Omit<TalkerOptions, 'to'>, b: Omit<TalkerOptions, 'to'>, loss = 0, seed = 'talk') {
  const world = new World({ seed });
  world.links({ latency: constant(ms(5)), loss });
  const to = world.ref<StreamProtocol>('b');
  world.node('a', { actor: talker({ ...a, to }) });
  world.node(to, { actor: talker(b) });
  return { world, state: (id: string): TalkerState => world.named(id).state as TalkerState };
}

const upTo = (n: number): number[] => Array.from({ length: n }, (_, i) => i);

describe('the closing handshake', () => {
  test('closes a connection without a reset once both ends have finished, under any message loss', async () => {
    await fc.assert(
      fc.property(
        fc.nat(),
        fc.double({ min: 0, max: 0.3, noNaN: true }),
        fc.nat(30),
        fc.nat(30),
        (seed, loss, n, m) => {
          const { world, state } = talk({ says: n }, { says: m }, loss, String(seed));
          drive(world, s(300));
          expect([state('a').heard, state('b').heard]).toEqual([upTo(m), upTo(n)]);
          expect([state('a').events, state('b').events]).toEqual([
            ['opened', 'closed'],
            ['opened', 'closed'],
          ]);
          for (const { streams, lingering } of [state('a'), state('b')])
            expect([streams.size, lingering?.size ?? 0]).toEqual([0, 0]);
        },
      ),
      { numRuns: 30 },
    );
  });
});

test('moves a connection in TIME-WAIT out of the active streams', () => {
  const { world, state } = talk({ says: 3 }, { says: 3 });
  const sizes = [s(5), s(70)].map((at) => {
    drive(world, at);
    const { streams, lingering } = state('a');
    return [streams.size, lingering?.size];
  });
  expect(sizes).toEqual([
    [0, 1],
    [0, 0],
  ]);
});

describe('a slow receiver', () => {
  const slow = { says: 0, reads: ms(200), stream: { receiveBuffer: 4 } } as const;

  test('never exceeds its receive buffer and loses nothing', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.double({ min: 0, max: 0.2, noNaN: true }), (seed, loss) => {
        const { world, state } = talk({ says: 40 }, slow, loss, String(seed));
        drive(world, s(120));
        expect(state('b').heard).toEqual(upTo(40));
        expect(state('b').most).toBe(4);
      }),
      { numRuns: 10 },
    );
  });

  test('can pause for longer than the sender’s retry limit without being reset', () => {
    const { world, state } = talk({ says: 8, stream: { retries: 3 } }, { ...slow, reads: s(60) });
    drive(world, s(700));
    expect([state('b').heard, state('a').events]).toEqual([upTo(8), ['opened', 'closed']]);
  });

  test('does not shrink the sender’s congestion window, because nothing is lost', () => {
    const { world, state } = talk({ says: 40 }, { ...slow, reads: s(60) });
    drive(world, s(50));
    const [{ duplicateAcks, recovery, congestionWindow } = {}] = [...state('a').streams.values()];
    expect([duplicateAcks, recovery]).toEqual([0, undefined]);
    expect(congestionWindow).toBeGreaterThanOrEqual(10);
  });

  test('is reset after it crashes', () => {
    const { world, state } = talk({ says: 40, stream: { retries: 3 } }, { ...slow, reads: s(60) });
    drive(world, s(5));
    crash(world, world.named('b'));
    drive(world, s(30));
    expect(state('a').events).toContain('reset');
  });
});
