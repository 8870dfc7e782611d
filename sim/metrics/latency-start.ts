import type { Micros } from '../base/time.ts';

/**
 * Returns the time from which an operation's latency is measured: its intended start. Measuring from `invokedAt` would
 * hide the delay of clients that send fewer requests while the service is slow (coordinated omission: G. Tene).
 */
export const latencyStart = ({
  intendedAt,
  invokedAt,
}: {
  readonly intendedAt?: Micros;
  readonly invokedAt: Micros;
}): Micros => intendedAt ?? invokedAt;
