/** Maelstrom's workloads, by name. */
import { gCounter, pnCounter } from './counters.ts';
import { echo } from './echo.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { broadcast, gSet } from './sets.ts';
import { txnListAppend, txnRwRegister } from './transactions.ts';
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
  kafka,
  'txn-rw-register': txnRwRegister,
  'txn-list-append': txnListAppend,
};
