/**
 * Correct YAML designs, for the false-alarm test. The default search must pass each of them, and must fail its twin.
 * None has an opt-out such as `limits` or `expect`. Only the store that gives up its writes declares that `intended`.
 */
export interface DesignSystem {
  /** The path of the correct design, relative to this folder. */
  readonly file: string;
  /** The parameters that add one realistic mistake to the design. */
  readonly twin: Readonly<Record<string, string>>;
  /** The check that the twin violates, or several of which a search may find any first. */
  readonly violates: string | readonly string[];
}

export const DESIGN_SYSTEMS: readonly DesignSystem[] = [
  { file: 'designs/operator-failover.yaml', twin: { 'db.replicas': '2, async' }, violates: ['writes', 'reads'] },
  {
    file: 'designs/majority-failover.yaml',
    twin: { 'db.failover-policy': 'no majority' },
    violates: ['primaries', 'writes', 'reads'],
  },
  { file: 'designs/no-majority-failover.yaml', twin: { 'db.failover': '30s' }, violates: 'availability' },
  { file: 'designs/raft-store.yaml', twin: { 'api.store.update': 'unprotected' }, violates: 'updates' },
  { file: 'designs/quorum-store.yaml', twin: { 'carts.conflicts': 'last write wins' }, violates: 'concurrent writes' },
  { file: 'designs/load-balancer.yaml', twin: { 'lb.instances': '1' }, violates: ['availability', 'latency'] },
  {
    file: 'designs/cache.yaml',
    twin: { 'prices.write-policy': 'write back', 'prices.ttl': 'default' },
    violates: 'writes (prices)',
  },
  { file: 'designs/queue-workers.yaml', twin: { 'billing.inbox': 'no' }, violates: 'effects' },
  { file: 'designs/rate-limiter.yaml', twin: { 'gate.on-failure': 'fail open' }, violates: 'rate limit' },
  { file: 'designs/retry-storm.yaml', twin: { 'api.max-queue': 'unlimited' }, violates: 'recovery' },
  { file: 'designs/shop.yaml', twin: { 'users.lb.retries': '0' }, violates: 'availability' },
  { file: 'designs/dead-server.yaml', twin: { 'users.lb.retries': '0' }, violates: 'availability' },
  { file: 'designs/lost-zone.yaml', twin: { 'db.failover': '60s' }, violates: 'availability' },
];
