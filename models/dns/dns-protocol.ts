/** The messages between name servers, resolvers and health checkers. */
import type { Micros, NodeRef } from '../../sim/index.ts';

export interface NameQuestion {
  readonly name: string;
  /** The region of the client. */
  readonly from: string;
}

export interface NameAnswer {
  /** The addresses in order of preference. The list is empty if there is none for the client's region. */
  readonly addresses: readonly NodeRef[];
  /** The TTL: how long the answer may be cached. */
  readonly ttl: Micros;
}

export interface ResolverProtocol {
  /** Resolves a name. Rejected with `no-such-name` if it is not in the zone. */
  resolve(question: NameQuestion): NameAnswer;
}

/** A health checker's verdict on an address. It is sent after every check, because messages can be lost. */
export interface HealthReport {
  readonly checker: string;
  readonly target: string;
  readonly isHealthy: boolean;
}

export interface NameServerProtocol extends ResolverProtocol {
  report(report: HealthReport): void;
  /** Takes an address out of service, or puts it back, for example during maintenance of a region. */
  drain(order: { readonly target: string; readonly drained: boolean }): Record<never, never>;
}

/** The protocol of nodes that support health checks, such as servers, load balancers and stores. */
export interface CheckedProtocol {
  health(payload: Record<never, never>): { readonly ok: true };
}
