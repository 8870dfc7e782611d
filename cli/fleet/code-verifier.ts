/**
 * Verifies that a result comes from the coordinator's code. Workers compare the run without faults before they join, but
 * a program can load further files after a fault, and a file can change during a search.
 */
import { changedUses, conflictingUses, sharedWith, type Uses } from '../../harness/load/uses.ts';
import type { Observed } from '../../harness/search/run-observer.ts';
import type { FleetTask } from './messages.ts';

export class CodeVerifier {
  private readonly own: Record<string, string>;
  private readonly runHere: (task: FleetTask) => Promise<Observed>;
  private learning: Promise<unknown> = Promise.resolve();

  constructor(baseline: Uses, runHere: (task: FleetTask) => Promise<Observed>) {
    this.own = { ...baseline };
    this.runHere = runHere;
  }

  /** Names what differs. The first task that uses a new file is repeated here, to learn the coordinator's version. */
  async differences(task: FleetTask, { uses = {} }: Observed): Promise<readonly string[]> {
    const { own } = this;
    const hasNews = (): boolean => Object.keys(uses).some((name) => !Object.hasOwn(own, name));
    const conflicts = conflictingUses(own, uses);
    if (conflicts.length > 0 || !hasNews()) return conflicts;
    const learned = this.learning.then(async () => {
      if (hasNews()) Object.assign(own, { ...(await this.runHere(task)).uses, ...own });
    });
    this.learning = learned.catch(() => undefined);
    await learned;
    return changedUses(sharedWith(own, uses), uses);
  }
}
