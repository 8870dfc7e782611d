/** Parts that stand before others: balancers, content delivery networks, and monitors, which ask as users do. */
import { s, type Micros, type NodeRef } from '../sim/index.ts';
import type { BalancerPolicy } from '../models/balancer/policy.ts';
import type { UpstreamProtocol } from '../models/cdn/upstreams.ts';
import type { ComponentProtocol } from '../models/base/component-request.ts';
import type { CallDesign } from './language/topology.ts';
import { toldBy } from './release-parts.ts';
import { CDN_TTL, node, nodesNamed, valueOf, type Builder } from './framework/calls.ts';

const POLICIES = {
  'round robin': 'roundRobin',
  'least connections': 'leastConnections',
  random: 'randomBackend',
} as const;

const balancer: Builder = (part, site) => {
  const { use } = site;
  const interval = valueOf<Micros>(part, 'probes');
  const retries = valueOf<number>(part, 'retries');
  const policy = POLICIES[valueOf<keyof typeof POLICIES>(part, 'policy') ?? 'round robin'];
  // Who has a session at one of them has to come back to it.
  const sticks = part.calls.some(({ to }) => site.parts.get(to)?.values['sessions'] === 'in memory');
  return node({
    actor: use.loadBalancer<ComponentProtocol, unknown>({
      backends: part.calls.flatMap(({ to }) => nodesNamed(site, to)) as readonly NodeRef<ComponentProtocol>[],
      policy: (sticks ? use.consistentHash() : use[policy]()) as BalancerPolicy<unknown>,
      ...(sticks ? { keyOf: use.requestKey() } : {}),
      deadline: valueOf<Micros>(part, 'timeout') ?? s(1),
      ...(retries === undefined ? {} : { attempts: 1 + retries }),
      ...(interval === undefined ? {} : { active: { interval, timeout: interval } }),
    }),
  });
};

const cdn: Builder = (part, site, nth) => {
  const [call] = part.calls as readonly [CallDesign];
  const upstreams = nodesNamed(site, call.to) as readonly NodeRef<UpstreamProtocol>[];
  // What changes something goes to the first one only: each edge has another.
  const first = nth % upstreams.length;
  return node({
    actor: site.use.cdnCache({
      upstreams: first === 0 ? upstreams : [...upstreams.slice(first), ...upstreams.slice(0, first)],
      asks: true,
      capacity: valueOf<number>(part, 'holds') ?? 10_000,
      policy: site.use.lru(),
      defaultTtl: valueOf<Micros>(part, 'expires') ?? CDN_TTL,
      deadline: valueOf<Micros>(call, 'timeout') ?? s(1),
    }),
  });
};

/** Three questions in a row, of which more than half fail, wake somebody. */
const monitor: Builder = (part, site) => {
  const every = valueOf<Micros>(part, 'probes') ?? s(1);
  const targets = part.calls.flatMap(({ to }) => nodesNamed(site, to)) as readonly NodeRef<ComponentProtocol>[];
  const alerts = [site.use.failingAlert({ name: 'down', share: 0.5, over: every * 3 })];
  const tells = toldBy(part, site);
  return node({
    actor: site.use.monitor({ targets, alerts, every, deadline: every, ...(tells.length === 0 ? {} : { tells }) }),
  });
};

export const FRONT_PARTS: Readonly<Record<string, Builder>> = { balancer, cdn, monitor };
