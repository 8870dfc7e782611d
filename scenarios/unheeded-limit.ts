/** A crowd is over the limit for a moment, and is told when to come back. */
import { latencySlo, count, fullJitter, holds, ms, s, sometimes, trafficSpike, violates } from '../sim/index.ts';
import type { RetryPolicy } from '../sim/index.ts';
import { requestMix, client, fixedWindow, respectRetryAfter, limiter, openLoop, serverNode } from '../models/index.ts';
import type { ComponentProtocol } from '../models/index.ts';
import { sharing } from './worlds/sharing.ts';

const SERVED = 'everybody is served in the end';
const BACKOFF = fullJitter({ attempts: 8, base: ms(20), cap: ms(100) });

const design = sharing({
  seed: 'unheeded-limit',
  params: {
    rate: count(20, { min: 1, max: 500, doc: 'requests a second, of all clients together' }),
    limit: count(50, { min: 1, max: 1_000, doc: 'requests that pass in a second' }),
  },
  duration: s(16),
  recovery: false,
  build({ world, params, duration }, own: { retry: RetryPolicy }) {
    const service = world.node('service', serverNode({ servers: 8, service: ms(2) }));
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
          ...requestMix({ does: true }),
          target: gate,
          workload: openLoop({ rate: params.rate / 4, until: duration - s(6) }),
          deadline: ms(200),
          ...own,
        }),
      });
    return { crowd, gate };
  },
  faults: ({ crowd }) => [trafficSpike({ nodes: [...crowd], at: s(4), for: s(1), factor: 8 })],
  checks: ({ gate }) => [
    latencySlo({ within: s(5), share: 0.999, name: SERVED }),
    sometimes('somebody is refused', ({ metrics }) => metrics.counter(gate.id, 'limited').value > 0, {
      roles: ['client'],
    }),
  ],
  // For a second more comes than may pass: what is left has to fit into the next ones.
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

export default [
  design({
    name: 'unheeded-limit',
    question: 'A crowd is over the limit for a second: who is served of those that try again at once, and again?',
    with: { retry: BACKOFF },
    expect: violates(SERVED),
  }),
  design({
    name: 'unheeded-limit-retry-after',
    question:
      'A crowd is over the limit for a second: is everybody served who comes back when the refusal says (Retry-After)?',
    with: { retry: respectRetryAfter(BACKOFF) },
    expect: holds(),
  }),
];
