/** Calls the engines synchronously, so that SQL takes no virtual time. */
import { asSimulator } from '../../../programs/os/base/as-host.ts';
import { isObject } from '../../../sim/base/objects.ts';
import { blockingCalls } from '../../../sim/async/blocking-calls.ts';
import { EngineFailure, StartFailure } from '../engine/failures.ts';
import type { EngineRequest } from './protocol.ts';

const call = blockingCalls<EngineRequest>('services/postgres/bridge/thread', 'PostgreSQL', EngineFailure);

/** @throws EngineFailure */
export function callEngine(request: EngineRequest): unknown {
  const result = asSimulator(() => call(request));
  if (isObject(result) && 'startFailure' in result) throw new StartFailure(String(result.startFailure));
  return result;
}
