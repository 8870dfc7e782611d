/**
 * The failures after which a proxy sends a request to another backend. As in nginx, HAProxy and Envoy, the causes are
 * independent of each other, and each applies to some kinds of request.
 */
import { isRecord } from '../../sim/base/objects.ts';
import { isPassedOn, oneOf, SetUpError, type CallError } from '../../sim/internal.ts';
import type { ComponentRequest } from './component-request.ts';

/** The requests that are retried. `idempotent` adds PUT and DELETE to the reads. */
export type RetriedRequests = 'none' | 'reads' | 'idempotent' | 'all';

/** The requests that are retried after each cause. A cause that is left out is not retried. */
export interface RetryCauses {
  /** The connection was refused or not accepted in time, or the backend is not ready. The request had no effect. */
  readonly connect?: RetriedRequests;
  /** The connection broke before the response. The request may have taken effect. */
  readonly reset?: RetriedRequests;
  /** No response came in time. The request may have taken effect. */
  readonly timeout?: RetriedRequests;
  /** The backend rejected the request, as with HTTP 503 or 429. */
  readonly rejection?: RetriedRequests;
  /** The backend responded with an error, as with HTTP 500, 502 or 504. The request may have taken effect. */
  readonly error?: RetriedRequests;
}

type Cause = keyof RetryCauses;

const CAUSES: readonly Cause[] = ['connect', 'reset', 'timeout', 'rejection', 'error'];

/** The names of common settings. `timeouts` is the default of nginx. */
const NAMED = {
  unreachable: { connect: 'all' },
  rejections: { connect: 'all', rejection: 'all' },
  'read errors': { connect: 'all', rejection: 'all', error: 'reads' },
  errors: { connect: 'all', rejection: 'all', error: 'all' },
  timeouts: { connect: 'all', reset: 'idempotent', timeout: 'idempotent' },
  'write timeouts': { connect: 'all', reset: 'all', timeout: 'all' },
} as const satisfies Record<string, RetryCauses>;

export type RetryName = keyof typeof NAMED;

export const RETRY_NAMES = Object.keys(NAMED) as readonly RetryName[];

/** A name, a map of causes, or a list of these, which retries whatever one of its entries does. */
export type RetryOn = RetryName | RetryCauses | readonly (RetryName | RetryCauses)[];

/** A request is retried if its rank is at most that of the cause. `listed` are those that the user declares idempotent. */
const RANK = { none: 0, listed: 1, reads: 2, idempotent: 3, all: 4 } as const;

/** A process that is starting refuses connections, and a proxy of a replicated store looks for its primary. */
const NOT_SERVING: ReadonlySet<string> = new Set(['not-ready', 'not-primary', 'not-leader']);

const isUnanswered = (cause: Cause): boolean => cause === 'reset' || cause === 'timeout';

function causeOf(error: CallError): Cause {
  const { kind, code, definite } = error;
  if (kind === 'timeout' || kind === 'reset') return definite ? 'connect' : kind;
  if (code === 'error' || isPassedOn(error)) return 'error';
  return NOT_SERVING.has(code) ? 'connect' : 'rejection';
}

/** Holds configuration only, no simulation state. */
export class RetryRules {
  /** The ranks for failures that had no effect, and for those that may have had one. */
  private readonly definite = new Map<Cause, number>();
  private readonly indefinite = new Map<Cause, number>();

  /** @throws ConfigError if the setting is invalid. */
  constructor(retryOn: RetryOn, field: string) {
    for (const entry of [retryOn].flat()) {
      if (isRecord(entry)) this.addCauses(entry, field);
      else this.addNamed(NAMED[oneOf(entry as RetryName, RETRY_NAMES, field)]);
    }
  }

  private addCauses(causes: RetryCauses, field: string): void {
    for (const [cause, requests = 'none'] of Object.entries(causes)) {
      const rank =
        RANK[oneOf(requests, ['none', 'reads', 'idempotent', 'all'], `${field}.${cause}`) as RetriedRequests];
      this.raise(oneOf(cause as Cause, CAUSES, field), rank, rank);
    }
  }

  /** With a name, listed messages are repeated after a timeout or a reset, and only they after a response of unknown effect. */
  private addNamed(causes: RetryCauses): void {
    for (const cause of CAUSES) {
      const rank = RANK[causes[cause] ?? 'none'];
      this.raise(cause, rank, isUnanswered(cause) ? Math.max(rank, RANK.listed) : Math.min(rank, RANK.listed));
    }
  }

  private raise(cause: Cause, definite: number, indefinite: number): void {
    this.definite.set(cause, Math.max(definite, this.definite.get(cause) ?? RANK.none));
    this.indefinite.set(cause, Math.max(indefinite, this.indefinite.get(cause) ?? RANK.none));
  }

  private rankOf(error: CallError): number {
    return (error.definite ? this.definite : this.indefinite).get(causeOf(error)) ?? RANK.none;
  }

  get coversRejections(): boolean {
    return (this.definite.get('rejection') ?? RANK.none) > RANK.none;
  }

  /** Returns whether a request that is declared idempotent is retried. */
  coversListed(error: CallError): boolean {
    return this.rankOf(error) >= RANK.listed;
  }

  /** Returns whether any other request is retried. One without an `op` counts as a read if it had no effect. */
  covers(error: CallError, message: string, request: unknown): boolean {
    const op = opOf(request) ?? (error.definite ? 'read' : 'write');
    if (op === 'read') return this.rankOf(error) >= RANK.reads;
    return this.rankOf(error) >= (message === 'PUT' || message === 'DELETE' ? RANK.idempotent : RANK.all);
  }

  /** @throws ConfigError if the retry depends on whether the request is a read, and it does not say. */
  requireOp(error: CallError, message: string, request: unknown): void {
    const rank = this.rankOf(error);
    if (error.definite || rank < RANK.reads || rank === RANK.all || opOf(request) !== undefined) return;
    const expected = `a list of the messages that are safe to repeat, such as ['${message}']: retryOn repeats only idempotent requests, and no field op says whether ${message} is one`;
    throw new SetUpError('balancer.idempotent', undefined, expected);
  }
}

const opOf = (request: unknown): string | undefined => (request as Partial<ComponentRequest> | undefined)?.op;
