import {
  ConfigError,
  checkOptions,
  parseDuration,
  type Duration,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { ArbiterProtocol } from './arbiter.ts';
import type { SplitBrainResolver } from './resolver.ts';

export interface LeaseMajorityOptions {
  /** The `splitArbiter` node that grants the lease. */
  readonly arbiter: NodeRef<ArbiterProtocol>;
  /**
   * The time that a minority waits before it asks the arbiter, which gives the majority a head start.
   * @defaultValue `'1s'`
   */
  readonly minorityDelay?: Duration;
}

const LEASE_MAJORITY_OPTIONS: OptionFields<LeaseMajorityOptions> = {
  arbiter: 'the node of an arbiter',
  minorityDelay: true,
};

/**
 * Creates a split brain resolver that keeps the side that obtains a lease from an arbiter. The majority asks first. An
 * even split has a winner, and a minority can survive if the other members have crashed.
 */
export function leaseMajority(options: LeaseMajorityOptions): SplitBrainResolver {
  checkOptions(options, LEASE_MAJORITY_OPTIONS, 'leaseMajority');
  const { arbiter, minorityDelay = '1s' } = options;
  const delay = parseDuration(minorityDelay, 'leaseMajority.minorityDelay');
  if (arbiter === undefined) throw new ConfigError('leaseMajority.arbiter', arbiter, 'the node of an arbiter');
  return { name: 'lease-majority', survives: () => true, arbiter: { node: arbiter, minorityDelay: delay } };
}
