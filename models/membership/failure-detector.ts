/**
 * A failure detector records a peer's heartbeats and turns the time since the last one into a suspicion level.
 *
 * The level grows while no heartbeat arrives, and the peer is suspected once it reaches a threshold. Hayashibara et al.
 * (2004) call this an accrual detector. A plain timeout is the special case whose level is the elapsed fraction of the
 * timeout. Detectors are complete: a peer that stays silent is eventually suspected. Their accuracy depends on the
 * network, because no detector can guarantee both in an asynchronous system (Chandra and Toueg 1996).
 *
 * The detector's state is plain data, stored per peer in the state of the monitoring node. Times are in microseconds on
 * that node's monotonic clock.
 */
import type { Micros } from '../../sim/index.ts';

export interface FailureDetector<S> {
  readonly name: string;
  /** The level at or above which the peer is suspected. */
  readonly threshold: number;
  /** Starts monitoring a peer, as if a heartbeat had just arrived. */
  watch(now: Micros): S;
  /** Records a heartbeat at `now`, updating the state in place. */
  heard(state: S, now: Micros): void;
  /**
   * Returns the suspicion level in the detector's own unit. It is at least 0 and never decreases between heartbeats.
   */
  level(state: S, now: Micros): number;
}

export const suspects = <S>(detector: FailureDetector<S>, state: S, now: Micros): boolean =>
  detector.level(state, now) >= detector.threshold;
