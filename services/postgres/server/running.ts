/** What a session knows about its statement in progress. */
import type { ServiceRequest } from '../../../programs/hosting/host.ts';
import type { Fields } from '../engine/wire.ts';
import type { Batch, Query } from './pipeline.ts';
import type { Outcome } from './report.ts';

export interface Running {
  readonly query: Query | undefined;
  readonly kind: Batch['kind'];
  readonly outcome: Outcome;
  flushes: boolean;
  request?: ServiceRequest;
  /** The error that replaces that of a cancellation. */
  cause?: Fields | undefined;
  needsSync?: boolean;
  /** The rows of the probe that follows a statement of a simple query, and the number of its results still to come. */
  probe: Buffer[];
  hidden: number;
}
