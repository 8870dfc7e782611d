/** A traffic spike briefly exceeds a rate limit, and each rejection says when to retry. */
import { latencySlo, count, fullJitter, holds, ms, s, trafficSpike, violates, type RetryPolicy } from '../sim/index.ts';
import { requestMix, client, fixedWindow, respectRetryAfter, limiter, openLoop, serverNode } from '../models/index.ts';
import type { ComponentProtocol } from '../models/index.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someCount } from './worlds/stateful-checks.ts';

const SERVED = 'every request eventually succeeds';
const BACKOFF = fullJitter({ attempts: 8, base: ms(20), cap: ms(100) });

const design = defineVariants({
  tags: ['rate limiting', 'rate limiter', 'Retry-After', 'HTTP 429', 'backoff', 'backpressure'],
  seed: 'unheeded-limit',
  params: {
    rate: count(20, { min: 1, max: 500, doc: 'total requests per second' }),
    limit: count(50, { min: 1, max: 1_000, doc: 'requests per second that the rate limiter admits' }),
  },
  duration: s(16),
  recovery: false,
  build({ world, params, duration }, own: { retry: RetryPolicy }) {
    const service = world.node('service', serverNode({ servers: 8, serviceTime: ms(2) }));
    const gate = world.node('gate', {
      actor: limiter<ComponentProtocol, unknown>({
        target: service,
        policy: fixedWindow({ limit: params.limit, window: s(1) }) as never,
      }),
    });
    const crowd = world.refs<Record<never, never>>('c', 4);
    for (const ref of crowd)
      world.node(ref, {
        actor: client({
          ...requestMix({ sideEffects: true }),
          target: gate,
          workload: openLoop({ rate: params.rate / 4, until: duration - s(6) }),
          timeout: ms(200),
          ...own,
        }),
      });
    return { crowd, gate };
  },
  faults: ({ crowd }) => [trafficSpike({ nodes: [...crowd], at: s(4), for: s(1), factor: 8 })],
  checks: ({ gate }) => [
    latencySlo({ within: s(5), share: 0.999, name: SERVED }),
    someCount('a client is rate limited', [gate], 'limited', { roles: ['client'] }),
  ],
  // The load exceeds the limit for one second at most, so that the excess fits into the following seconds.
  nemesis: {
    profiles: ['load'],
    limits: {
      roles: { limiter: [], server: [] },
      families: ['load'],
      maxFaults: 1,
      maxDuration: s(1),
      quietAfter: s(9),
    },
  },
});

export default linkFixes([
  design({
    name: 'retry-after-ignored',
    title: 'Clients that ignore Retry-After',
    question:
      'Does every request eventually succeed after a 1 s spike when rate-limited clients retry almost immediately?',
    explanation:
      "Rejected clients retry within 100 ms, while the limiter's one-second window is still full. They use up their attempts before there is room for them, and their requests fail.",
    fixedBy: ['retry-after-respected'],
    with: { retry: BACKOFF },
    expect: violates(SERVED),
  }),
  design({
    name: 'retry-after-respected',
    title: 'Clients that respect Retry-After',
    question:
      'Does every request eventually succeed after a 1 s spike when rate-limited clients wait as long as Retry-After says?',
    explanation:
      'Each rejection says in Retry-After when the limiter will have room again, and clients wait that long. Their attempts are spread over the following windows, so every request succeeds.',
    with: { retry: respectRetryAfter(BACKOFF) },
    expect: holds(),
  }),
]);
