/**
 * Classifies requests as up, degraded or down, and distinguishes an outage from random failures.
 *
 * A rare endpoint has few requests, so its success rate varies widely by chance. Two samples are therefore compared by
 * a likelihood-ratio test for two proportions (G-test). Simplification: random failures are taken to be independent.
 */
import { ln } from '../../base/maths.ts';

/** Requests are down below this fraction of their baseline successes. */
export const DOWN_BELOW = 0.1;
/** Requests are degraded below this fraction of their baseline successes. */
export const DEGRADED_BELOW = 0.9;

export interface Sample {
  ok: number;
  failed: number;
}

export const sizeOf = ({ ok, failed }: Sample): number => ok + failed;
export const successRate = (sample: Sample): number => (sample.failed === 0 ? 1 : sample.ok / sizeOf(sample));
export const plus = (a: Sample, b: Sample): Sample => ({ ok: a.ok + b.ok, failed: a.failed + b.failed });
export const minus = (a: Sample, b: Sample): Sample => ({ ok: a.ok - b.ok, failed: a.failed - b.failed });

/** Fewer failures are never an outage. */
export const MIN_FAILURES = 3;
/** The log-likelihood ratio that counts as evidence. It is high, because callers test the worst period of many classes. */
const SIGNIFICANT = 10;

/** Returns the log-likelihood ratio of a sample's own success rate against `rate`. */
function divergence({ ok, failed }: Sample, rate: number): number {
  const term = (count: number, share: number): number =>
    count === 0 ? 0 : count * ln(count / (share * (ok + failed)));
  return term(ok, rate) + term(failed, 1 - rate);
}

/** Returns whether a sample's success rate is significantly below `rate`. */
export const isBelow = (sample: Sample, rate: number): boolean =>
  successRate(sample) < rate && divergence(sample, rate) > SIGNIFICANT;

/**
 * Returns whether the keys of one shard do worse than the others among `all`. There can be many shards with few requests each, so one
 * is evaluated separately only then.
 */
export function isWorseThanOthers(shard: Sample, all: Sample): boolean {
  // A draining backlog of other keys offsets the undone work of `shard` in `all`.
  const others = { ok: all.ok - shard.ok, failed: Math.max(0, all.failed - shard.failed) };
  if (others.ok <= 0) return false;
  return (shard.ok === 0 && shard.failed > 0 && others.failed === 0) || failsMoreOften(shard, others);
}

/** Returns whether `suspect` fails significantly more often than `usual`. A few consecutive failures suffice if `usual` has none. */
export function failsMoreOften(suspect: Sample, usual: Sample): boolean {
  if (suspect.failed < MIN_FAILURES || successRate(suspect) >= successRate(usual)) return false;
  if (suspect.ok === 0 && usual.failed === 0) return true;
  const pooled = successRate(plus(suspect, usual));
  return divergence(suspect, pooled) + divergence(usual, pooled) > SIGNIFICANT;
}
