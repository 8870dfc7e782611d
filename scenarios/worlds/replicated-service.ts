/**
 * A proxy calls five interchangeable replicas in round-robin order. One replica becomes slow but stays alive, so health
 * checks do not notice. Variants differ in what the proxy does when a response is late.
 */
import { latencySlo, exponential, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, NemesisLimits, NodeRef, RunView } from '../../sim/index.ts';
import { client, openLoop, serverNode, sidecar, type Policy, type ServiceProtocol } from '../../models/index.ts';
import type { BuildContext } from './variants.ts';

export interface ReplicatedService {
  readonly proxy: NodeRef<ServiceProtocol>;
  readonly replicas: readonly NodeRef<ServiceProtocol>[];
}

export interface ReplicatedServiceOptions extends BuildContext {
  /** The number of requests per second. */
  readonly rate: number;
  /** The resilience policies that the proxy applies to each request. */
  readonly policies: readonly Policy[];
}

const REPLICAS = 5;
const CLIENTS = 3;

export function replicatedService({ world, duration, rate, policies }: ReplicatedServiceOptions): ReplicatedService {
  const replicas = world.refs<ServiceProtocol>('r', REPLICAS);
  const service = exponential({ mean: ms(5) });
  const node = serverNode({ role: 'replica', servers: 4, serviceTime: service, cancellable: true });
  for (const ref of replicas) world.node(ref, node);
  const actor = sidecar<ServiceProtocol>({ targets: replicas, policies, role: 'proxy', timeout: s(1), cancels: true });
  const proxy = world.node('proxy', { actor });
  const asks = client<ServiceProtocol>({
    target: proxy,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: () => ({ message: 'request', payload: {} }),
    timeout: s(1),
  });
  for (const ref of world.refs<Record<never, never>>('c', CLIENTS)) world.node(ref, { actor: asks });
  return { proxy, replicas };
}

export const P99_SLO = 'p99 latency is at most 100 ms';

const works = (view: RunView, replicas: readonly NodeRef[]): boolean =>
  replicas.every(({ id }) => view.metrics.counter(id, 'served').value > 0);

export const replicatedServiceChecks = ({ replicas }: ReplicatedService): readonly Check[] => [
  latencySlo({ name: P99_SLO, share: 0.99, within: ms(100) }),
  sometimes('every replica serves a request', (view) => works(view, replicas), { roles: ['replica'] }),
];

/**
 * The claim covers one replica at a time that is slow, paused or temporarily down. The proxy and the clients are
 * spared.
 */
const limits: NemesisLimits = {
  roles: { client: [], proxy: [] },
  maxFaults: 1,
  families: ['slow', 'pause', 'crash', 'clock'],
};

export const replicatedServiceNemesis = { profiles: ['crashes', 'clocks', 'mixed'], limits };
