/** Determines which faults the failure needs, by running the original plan without each fault in turn. */
import type { Plan } from '../views/plan.ts';
import { faultsOf } from '../views/plan-edits.ts';
import type { CheckOutcome } from './engine/messages.ts';
import type { Engine } from './engine-client.ts';

/** The analysis is skipped if its runs would have more events than this. A limit in time would depend on the machine's load. */
const MAX_EVENTS = 1_000_000;

export interface NecessityParts {
  readonly engine: Engine;
  readonly plan: Plan;
  readonly property: string;
  /** The number of events in the original run. */
  readonly events: number;
  /** The outcomes that are already known. */
  readonly known: ReadonlyMap<string, CheckOutcome>;
  /** Called after each new outcome. */
  found(without: ReadonlyMap<string, CheckOutcome>): void;
}

/** Computes the missing outcomes, unless that would take too long. */
export async function findNecessity(parts: NecessityParts): Promise<void> {
  const { engine, plan, property, events, found } = parts;
  const without = new Map(parts.known);
  const open = faultsOf(plan).filter(({ id }) => !without.has(id));
  found(without);
  if (open.length * events > MAX_EVENTS) return;
  for (const { id } of open) {
    const { became } = await engine.ask<'judge'>({ name: 'judge', plan, property, without: id });
    without.set(id, became);
    found(without);
  }
}
