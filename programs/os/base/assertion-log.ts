/** The outcomes of the assertions of all programs in one run. It is outside node state, so it survives crashes. */
import type { AssertionResults } from '../../../sim/check/core/assertions.ts';
import { instantText, type Micros, type Verdict, type World } from '../../../sim/internal.ts';

/** The maximum number of different assertions in a run. It bounds memory if messages contain data. */
export const MAX_ASSERTIONS = 1000;

interface Entry {
  readonly kind: 'always' | 'sometimes';
  passes: number;
  firstPassAt?: Micros;
  failure?: Pick<Verdict, 'status' | 'message' | 'witness'>;
}

class AssertionLog {
  private readonly world: World;
  private readonly entries = new Map<string, Entry>();

  constructor(world: World) {
    this.world = world;
  }

  hasRoomFor(check: string): boolean {
    return this.entries.size < MAX_ASSERTIONS || this.entries.has(check);
  }

  hasFailed(check: string): boolean {
    return this.entries.get(check)?.failure !== undefined;
  }

  /** Records an evaluation that is no violation. The first true one is a step, at which a search can aim faults. */
  evaluated(check: string, kind: Entry['kind'], node: string, isTrue: boolean): void {
    const { world } = this;
    const entry = this.entryOf(check, kind);
    if (!isTrue || entry.passes++ > 0) return;
    entry.firstPassAt = world.now;
    world.steps?.note(world.named(node), 'reaches', check);
  }

  violated(check: string, node: string, text: string): void {
    const at = this.world.now;
    const sentence = `at ${instantText(at)}, ${node} ${text}`;
    // With a fixed kind, violations that differ only in their details count as the same failure.
    const witness = { sentence, at, operations: [], nodes: [node], facts: { kind: 'assertion' } };
    this.entryOf(check, 'always').failure ??= { status: 'violated', message: sentence, witness };
  }

  undecided(check: string, message: string): void {
    this.entryOf(check, 'always').failure ??= { status: 'undecided', message };
  }

  results(): AssertionResults {
    const verdicts: Verdict[] = [];
    const unmet: AssertionResults['unmet'][number][] = [];
    for (const check of [...this.entries.keys()].sort()) {
      const { kind, passes, firstPassAt = 0, failure } = this.entries.get(check) as Entry;
      const message = `true ${passes === 1 ? 'once,' : `${passes} times, first`} at ${instantText(firstPassAt)}`;
      if (passes === 0 && failure === undefined) unmet.push({ check, id: check, unmet: true });
      else verdicts.push({ check, id: check, kind, status: 'held', message, ...failure });
    }
    return { verdicts, unmet };
  }

  private entryOf(check: string, kind: Entry['kind']): Entry {
    let entry = this.entries.get(check);
    if (entry === undefined) this.entries.set(check, (entry = { kind, passes: 0 }));
    return entry;
  }
}

const logs = new WeakMap<object, AssertionLog>();

/** Returns the log of a run, which is identified by its world. */
export function assertionLogOf(run: object): AssertionLog {
  let log = logs.get(run);
  if (log === undefined) logs.set(run, (log = new AssertionLog(run as World)));
  return log;
}
