/** Measures how often the 95 % intervals of `sweep` contain the mean latency of an M/M/1 queue. */
import { defineScenario, holds, ms, number, span, sweep, type SweepPoint } from '../../sim/index.ts';
import { client, openLoop, serverNode } from '../../models/index.ts';
import { estimate } from '../../sim/experiment/estimate.ts';

const SERVICE_TIME = ms(10);

/** One server that takes 10 ms on average, reached over a network without delay. */
export const queue = defineScenario({
  name: 'queue',
  question: 'How long does a request wait?',
  params: { load: number(0.5), lasts: span('50s') },
  duration: ({ lasts }) => lasts,
  build({ world, params }) {
    world.links({ latency: 0 });
    const server = world.node('server', serverNode({ serviceTime: { kind: 'exponential', mean: SERVICE_TIME } }));
    world.node('c', {
      actor: client({
        target: server,
        workload: openLoop({ rate: params.load * 100 }),
        operation: () => ({ message: 'request', payload: {} }),
      }),
    });
    return {};
  },
  checks: () => [],
  expect: holds(),
});

export interface Experiment {
  readonly load: number;
  readonly lasts: string;
  readonly replications: number;
}

export interface Coverage {
  /** The fraction of the intervals that contain the true mean: as reported, and by Student's t alone. */
  readonly reported: number;
  readonly student: number;
  /** The median of the reported half-width divided by Student's. */
  readonly widening: number;
  /** The fraction of the sweeps that warn of too short runs. */
  readonly warned: number;
}

export function coverageOf({ load, lasts, replications }: Experiment, sweeps: number): Coverage {
  const truth = SERVICE_TIME / (1 - load);
  const options = { replications, metrics: ['latency.mean'], grid: { load: [load] }, params: { lasts } };
  const results = Array.from({ length: sweeps }, (_, k) => {
    const [{ figures, runs, narrow }] = [...sweep(queue, { ...options, seed: `coverage-${k}` })] as [SweepPoint];
    const { mean, halfWidth: student } = estimate(runs['latency.mean'] ?? []);
    return { error: Math.abs(mean - truth), student, reported: figures['latency.mean']?.halfWidth ?? NaN, narrow };
  });
  const share = (test: (one: (typeof results)[number]) => boolean): number => results.filter(test).length / sweeps;
  return {
    reported: share(({ error, reported }) => error <= reported),
    student: share(({ error, student }) => error <= student),
    widening: results.map(({ reported, student }) => reported / student).sort((a, b) => a - b)[sweeps >> 1] ?? NaN,
    warned: share(({ narrow }) => narrow === true),
  };
}
