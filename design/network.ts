/** The network of a YAML design. */
import type { NodeRef } from '../sim/index.ts';
import type { ComponentDesign, Values } from './language/topology.ts';
import { nodesNamed, type Site } from './framework/calls.ts';

/** Links are TCP streams, so a caller notices a process that is down. Calls use a connection pool. */
export const networkOf = ({ latency, 'between zones': zones, 'between regions': regions }: Values): object => ({
  transport: 'stream',
  connections: 'pooled',
  ...(latency === undefined ? {} : { latency }),
  ...(zones === undefined ? {} : { betweenZones: { latency: zones } }),
  ...(regions === undefined ? {} : { betweenRegions: { latency: regions } }),
});

/** Producers pipeline their batches over one connection to each broker, as in Kafka, which keeps the batches in order. */
function brokersOf({ name, is, values }: ComponentDesign): readonly string[] {
  if (is === 'log') return [`${name}.brokers`];
  return is === 'processor' ? [`${String(values['follows'])}.brokers`] : [];
}

/** The node option that lists the callees to which a component has one multiplexed connection. */
export function multiplexedOf(part: ComponentDesign, site: Site): { readonly multiplexed?: readonly NodeRef[] } {
  const callees = part.calls.filter(({ values }) => values['connections'] === 'multiplexed').map(({ to }) => to);
  const multiplexed = [...callees, ...brokersOf(part)].flatMap((name) => nodesNamed(site, name));
  return multiplexed.length === 0 ? {} : { multiplexed };
}
