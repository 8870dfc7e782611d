/** The groups of backends among which a load balancer routes by content. */
import { ConfigError, oneOf, requireWith } from '../../sim/internal.ts';
import type { LoadBalancerOptions } from './load-balancer-options.ts';

export interface Pool {
  readonly name: string;
  /** The indices of the pool's backends, in ascending order. */
  readonly members: readonly number[];
}

export function poolsOf<P, S>(options: LoadBalancerOptions<P, S>): readonly Pool[] {
  const { backends, pools, poolOf } = options;
  const fallback = oneOf(options.fallback ?? 'none', ['none', 'any', 'others'], 'balancer.fallback');
  if ((pools === undefined) !== (poolOf === undefined))
    throw new ConfigError('balancer.poolOf', poolOf, 'a function if pools is given, and nothing otherwise');
  requireWith(options, 'fallback', 'pools', 'balancer');
  const all: Pool = { name: '', members: backends.map((_, index) => index) };
  if (pools === undefined) return [all];
  if (Object.hasOwn(pools, '')) throw new ConfigError('balancer.pools', '', 'non-empty pool names');
  const named = Object.entries(pools).map(([name, refs]) => {
    const members = refs.map(({ id }) => backends.findIndex((backend) => backend.id === id));
    if (members.length === 0 || members.includes(-1) || new Set(members).size < members.length)
      throw new ConfigError(
        `balancer.pools.${name}`,
        refs.map(({ id }) => id),
        'at least one of the backends, without duplicates',
      );
    return { name, members: members.toSorted((a, b) => a - b) };
  });
  const members = all.members.filter(
    (index) => fallback === 'any' || !named.some((pool) => pool.members.includes(index)),
  );
  return fallback === 'none' || members.length === 0 ? named : [...named, { ...all, members }];
}
