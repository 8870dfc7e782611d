/**
 * Invariants of a lease service (Gray and Cheriton, SOSP 1989; fencing tokens as in Burrows, "The Chubby lock service",
 * OSDI 2006).
 *
 * Tokens increase with every grant, even across restarts, and leases on one resource do not overlap on the service's
 * own clock. Holders' clocks may be wrong, so the protected resource needs a separate check that an expired holder does
 * no harm: see one-acting-holder.ts.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText } from '../../base/time.ts';
import type { Check, NodeView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
} from './shared-observer.ts';

/** One grant of a lease. Times are on the service's clock. */
export interface Grant {
  readonly resource: string;
  readonly holder: string;
  readonly token: number;
  readonly from: number;
  /** The time at which the lease expires. An early release lowers it. */
  readonly until: number;
}

export interface LeaseGrantOptions<S> extends InvariantOptions {
  /** Returns the latest grant of each resource, including expired ones. */
  readonly latest: (state: S) => Iterable<Grant>;
}

const LEASE_GRANT_OPTIONS: OptionFields<LeaseGrantOptions<never>> = {
  ...INVARIANT_OPTIONS,
  latest: "a function from a node's state to the latest grants",
};

const TOKENS = 'tokens grow with every grant';
const ALONE = 'leases do not overlap';

/**
 * Checks the invariants of a lease or lock service: fencing tokens increase and leases do not overlap. Returns one
 * check per invariant. Each event reads the latest grants once.
 */
export function leaseGrantInvariants<S>(options: LeaseGrantOptions<S>): readonly Check[] {
  checkOptions(options, LEASE_GRANT_OPTIONS, 'leaseGrantInvariants');
  const granted = ({ grants }: GrantReading<S>): string => `${grants} grants`;
  return sharedChecks<GrantReading<S>>({
    ...options,
    begin: (view, breaches) => new GrantReading(options, view, breaches),
    properties: [
      {
        name: TOKENS,
        promise: 'each grant of a resource has a higher token than all earlier ones, even across restarts',
        held: granted,
      },
      {
        name: ALONE,
        promise: 'a lease is granted only after the previous one has expired or been released',
        held: granted,
      },
    ],
  });
}

class GrantReading<S> extends InvariantObserver<LeaseGrantOptions<S>> {
  grants = 0;
  private readonly known = new Map<string, { grant: Grant; highest: number }>();

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    for (const grant of this.options.latest(node.state as S)) this.evaluate(node.id, { ...grant });
  }

  private evaluate(id: string, now: Grant): void {
    const { resource } = now;
    const before = this.known.get(resource);
    if (before === undefined) {
      this.grants++;
      this.known.set(resource, { grant: now, highest: now.token });
      return;
    }
    const { grant, highest } = before;
    before.grant = now;
    before.highest = Math.max(highest, now.token);
    // The same holder with the same token has kept or renewed its lease.
    if (grant.token === now.token && grant.holder === now.holder) return;
    this.grants++;
    if (now.token <= highest) {
      this.breaches.report(TOKENS, 'token-reused', {
        sentence: `${id} grants ${resource} to ${now.holder} with token ${now.token}, although token ${highest} was already issued`,
        values: { resource },
        nodes: [id, now.holder],
        facts: { resource, token: now.token, highest },
      });
    }
    if (now.holder === grant.holder || now.from >= grant.until) return;
    this.breaches.report(ALONE, 'overlapping-leases', {
      sentence: `${id} grants ${resource} to ${now.holder} ${durationText(grant.until - now.from)} before the lease of ${grant.holder} expires`,
      values: { resource, holder: now.holder },
      nodes: [id, grant.holder, now.holder],
      facts: { resource, tokens: [grant.token, now.token], from: now.from, until: grant.until },
    });
  }
}
