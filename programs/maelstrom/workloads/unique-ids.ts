/** The unique-ids workload: nodes generate ids, which may be any JSON values. */
import { linearizable, uniqueIds as uniqueIdsSpecification } from '../../../sim/index.ts';
import { identityOf, type Json } from '../protocol/json.ts';
import { anyValue } from '../protocol/schema.ts';
import { replyChecks } from './reply-checks.ts';
import { operation, rpc } from './rpc.ts';
import type { ClientOperation, WorkloadFactory } from './workload.ts';

/** Matches a string that could be mistaken for the JSON of another value. */
const LOOKS_LIKE_JSON = /^(["[{]|null$|-?\d{16,}$)/;

/** Returns the id for the history, where distinct ids must stay distinct and null means that there is no result. */
function recordedId(id: Json): unknown {
  if (typeof id === 'number' || typeof id === 'boolean') return id;
  return typeof id === 'string' && !LOOKS_LIKE_JSON.test(id) ? id : identityOf(id);
}

const generate = (): ClientOperation =>
  operation({ f: 'generate' }, 'definite errors', function* () {
    return recordedId((yield* rpc({ type: 'generate' }, { id: anyValue })).id as Json);
  });

export const uniqueIds: WorkloadFactory = ({ concurrency }) => ({
  hasFinalPhase: false,
  clients: () => Array.from({ length: concurrency }, () => ({ next: generate })),
  checks: () => [linearizable(uniqueIdsSpecification(), { name: 'ids are unique' }), ...replyChecks()],
  metrics: () => ({}),
});
