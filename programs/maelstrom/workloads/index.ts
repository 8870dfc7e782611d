/** Maelstrom's workloads, by name. */
import type { WorkloadFactory } from './workload.ts';

export const WORKLOADS: Readonly<Record<string, WorkloadFactory>> = {};
