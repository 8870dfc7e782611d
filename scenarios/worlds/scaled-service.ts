/**
 * The load on an autoscaled pool rises by a factor of 2.5 at 10 s and drops back at 20 s. Variants differ in how often
 * the autoscaler evaluates, and in its target utilisation.
 */
import { latencySlo, exponential, immediateRetry, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, NemesisLimits, NodeRef } from '../../sim/index.ts';
import { autoscaledPool, client, openLoop, serverNode } from '../../models/index.ts';
import type { AutoscaledPoolOptions, AutoscaledPoolState, ServiceProtocol } from '../../models/index.ts';
import type { BuildContext } from './variants.ts';

export interface ScaledService {
  readonly pool: NodeRef<ServiceProtocol>;
  readonly min: number;
}

export interface ScaledServiceOptions
  extends Pick<AutoscaledPoolOptions<ServiceProtocol>, 'target' | 'every' | 'startUp'>, BuildContext {
  /** The number of requests per second before the step. One replica can handle 100. */
  readonly rate: number;
  readonly min: number;
}

const REPLICAS = 8;
const BASE = 2;
const STEP = 3;

export function scaledService({ world, duration, rate, min, ...scaling }: ScaledServiceOptions): ScaledService {
  const replicas = world.refs<ServiceProtocol>('r', REPLICAS);
  const node = serverNode({ role: 'replica', servers: 2, serviceTime: exponential({ mean: ms(20) }) });
  for (const ref of replicas) world.node(ref, node);
  const pool = world.node('pool', {
    actor: autoscaledPool<ServiceProtocol>({ replicas, min, timeout: ms(250), ...scaling }),
  });
  const clients = world.refs<Record<never, never>>('c', BASE + STEP);
  for (const [i, ref] of clients.entries()) {
    const span = i < BASE ? { until: duration - s(1) } : { from: s(10), until: s(20) };
    const actor = client<ServiceProtocol>({
      target: pool,
      workload: openLoop({ rate: rate / BASE, ...span }),
      operation: () => ({ message: 'request', payload: {} }),
      timeout: ms(300),
      retry: immediateRetry({ attempts: 2 }),
    });
    world.node(ref, { actor });
  }
  return { pool, min };
}

export const STEP_SLO = 'the SLO is met during the load step';

export const scaledServiceChecks = ({ pool, min }: ScaledService): readonly Check[] => [
  latencySlo({ name: STEP_SLO, share: 0.95, within: ms(500) }),
  sometimes('the pool scales up', (view) => (view.state<AutoscaledPoolState>(pool)?.wanted ?? 0) > min, {
    roles: ['pool'],
  }),
];

/** The claim covers the load step, and one replica at a time that crashes, pauses or is slow. */
const limits: NemesisLimits = {
  roles: { client: [], pool: [] },
  families: ['crash', 'pause', 'slow'],
  maxFaults: 1,
  maxConcurrentDown: 1,
};

export const scaledServiceNemesis = { profiles: ['crashes', 'mixed'], limits };
