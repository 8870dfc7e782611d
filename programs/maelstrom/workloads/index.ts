/** Maelstrom's workloads, by name. */
import { gCounter, pnCounter } from './counters.ts';
import { echo } from './echo.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import { uniqueIds } from './unique-ids.ts';
import type { WorkloadFactory } from './workload.ts';

export const WORKLOADS: Readonly<Record<string, WorkloadFactory>> = {
  echo,
  'unique-ids': uniqueIds,
  broadcast,
  'g-set': gSet,
  'g-counter': gCounter,
  'pn-counter': pnCounter,
  'lin-kv': linKv,
};
