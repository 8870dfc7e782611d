/** Checks on restore drills: the backups can be restored, and the restored data is as consistent as the live store. */
import {
  ConfigError,
  checkOptions,
  instantText,
  type Check,
  type Micros,
  type NodeRef,
  type Operation,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import type { BackupServerState, Drill } from './backup-server.ts';
import type { Point } from './protocol.ts';
import type { ProxyState } from './proxy-state.ts';
import type { ProtectedStoreState } from './store-state.ts';

/** The default name of `backupsRestorable`. A scenario uses it to expect a violation. */
export const BACKUPS_RESTORABLE = 'every backup that is kept can be restored';
/** The default name of `drillsPass`. */
export const DRILLS_PASS = 'a restored store passes the checks of the living one';

export interface BackupsRestorableOptions {
  /** The `backupServer` node. */
  readonly backup: NodeRef;
  /**
   * The name of the check.
   * @defaultValue `'every backup that is kept can be restored'`
   */
  readonly name?: string;
}

const BACKUPS_RESTORABLE_OPTIONS: OptionFields<BackupsRestorableOptions> = {
  backup: 'a backupServer node',
  name: true,
};

/**
 * Checks that the last restore drill could restore every backup. The verdict is undecided if no drill ran, because an
 * untested backup proves nothing.
 */
export function backupsRestorable(options: BackupsRestorableOptions): Check {
  checkOptions(options, BACKUPS_RESTORABLE_OPTIONS, 'backupsRestorable');
  const { backup, name = BACKUPS_RESTORABLE } = options;
  const base = { check: name, kind: 'history' } as const;
  const verdict = (view: RunView): Verdict => {
    const drill = view.state<BackupServerState>(backup)?.drill;
    if (drill === undefined || drill.tried === 0)
      return { ...base, status: 'undecided', unjudged: true, message: 'not evaluated: no drill tested a backup' };
    const { at, tried, failed } = drill;
    const when = `the last drill, at ${instantText(at)}`;
    if (failed === 0) return { ...base, status: 'held', message: `${when}, restored all ${tried} backups` };
    const sentence = `${when}, could not restore ${failed} of ${tried} backups`;
    const witness = { sentence, at, operations: [], facts: { tried, failed } };
    return { ...base, status: 'violated', message: sentence, witness };
  };
  return { name, kind: 'history', promise: name, begin: (view) => ({ finish: () => verdict(view) }) };
}

export interface DrillsPassOptions {
  /** The `backupServer` node. */
  readonly backup: NodeRef;
  /** The `recoveryProxy` node. */
  readonly proxy: NodeRef;
  /** The stores behind the proxy. */
  readonly stores: readonly NodeRef[];
  /** The history checks that apply to the live store, such as `[linearizable(register())]`. */
  readonly checks: readonly Check[];
  /**
   * The name of the client operation that reads a key and returns its value or null.
   * @defaultValue `'read'`
   */
  readonly read?: string;
  /**
   * The name of the check.
   * @defaultValue `'a restored store passes the checks of the living one'`
   */
  readonly name?: string;
}

const DRILLS_PASS_OPTIONS: OptionFields<DrillsPassOptions> = {
  backup: 'a backupServer node',
  proxy: 'a recoveryProxy node',
  stores: 'a list of nodes',
  checks: 'a list of checks',
  read: true,
  name: true,
};

/**
 * Checks that the data restored by each drill passes the same consistency checks as the live store.
 *
 * The check adds a read of every restored key to the client history, at the time that the restored state represents,
 * and runs `checks` on the history up to that time. Drills after a data loss are skipped, because the live store would
 * fail too. The verdict is undecided if no drill restored anything.
 */
export function drillsPass(options: DrillsPassOptions): Check {
  checkOptions(options, DRILLS_PASS_OPTIONS, 'drillsPass');
  const { backup, proxy, stores, checks, read = 'read', name = DRILLS_PASS } = options;
  if (checks.length === 0) throw new ConfigError('drillsPass.checks', checks, 'at least one check');
  for (const [i, check] of checks.entries())
    if (check.watches !== undefined)
      throw new ConfigError(`drillsPass.checks[${i}]`, check.name, 'a check on the history of client operations');
  const ids = stores.map(({ id }) => id);
  return {
    name,
    kind: 'history',
    promise: `${name}: ${checks.map((check) => check.name).join(', ')}`,
    watches: () => [backup.id, ...ids],
    begin(view) {
      const written = new WrittenAt();
      const drills: Drill[] = [];
      return {
        handled({ id, state }) {
          if (state === undefined) return;
          if (id !== backup.id) return written.note(id, state as ProtectedStoreState, view.now);
          const { drill } = state as BackupServerState;
          if (drill !== undefined && drill.at !== drills.at(-1)?.at)
            drills.push({ ...drill, rows: new Map(drill.rows) });
        },
        finish() {
          const losses = view.state<ProxyState>(proxy)?.losses ?? [];
          const lossy = losses.find(({ operations, complete }) => operations > 0 || !complete)?.timeline ?? Infinity;
          const evaluated = drills.filter(({ timeline }) => timeline < lossy);
          return verdictOf(evaluated, { name, checks, read, written, view });
        },
      };
    },
  };
}

interface EvaluationOptions {
  readonly name: string;
  readonly checks: readonly Check[];
  readonly read: string;
  readonly written: WrittenAt;
  readonly view: RunView;
}

function verdictOf(drills: readonly Drill[], { name, checks, read, written, view }: EvaluationOptions): Verdict {
  const base = { check: name, kind: 'history' } as const;
  let evaluated = 0;
  for (const drill of drills) {
    const at = written.when(drill);
    if (at === undefined || written.wasAbandoned(drill, at)) continue;
    const operations = readAt(drill, at, view.operations, read);
    const then = Object.create(view, { operations: { value: operations } }) as RunView;
    for (const check of checks) {
      const { status, message, witness } = check.begin(then).finish();
      if (status === 'held') evaluated++;
      if (status !== 'violated') continue;
      const sentence = `the data restored by the drill at ${instantText(drill.at)} violates “${check.name}”: ${message}`;
      const ids = (witness?.operations ?? []).filter((id) => view.operations[id] === operations[id]);
      return { ...base, status, message: sentence, witness: { sentence, at, operations: ids } };
    }
  }
  if (evaluated === 0)
    return {
      ...base,
      status: 'undecided',
      unjudged: true,
      message: 'not evaluated: no drill restored any data',
    };
  return { ...base, status: 'held', message: `${drills.length} drills, ${evaluated} checks held` };
}

/**
 * Returns the client history up to a time, followed by a read of every key in the restored table. Operations that were
 * pending at that time never complete.
 */
function readAt({ rows }: Drill, at: Micros, all: readonly Operation[], f: string): readonly Operation[] {
  const open = { outcome: 'info', completed: Number.MAX_SAFE_INTEGER, output: undefined } as const;
  const before = all
    .filter(({ invokedAt }) => invokedAt <= at)
    .map((operation) =>
      operation.completedAt <= at || operation.outcome === 'fail' ? operation : { ...operation, ...open },
    );
  const keys = new Set([...before.map(({ key }) => key), ...rows.keys()]);
  let order = 1 + 2 * all.length;
  const reads = [...keys].map((key, i): Operation => ({
    id: before.length + i,
    client: 'drill',
    f,
    key,
    input: undefined,
    output: rows.get(key) ?? null,
    outcome: 'ok',
    invoked: order++,
    completed: order++,
    invokedAt: at,
    completedAt: at,
  }));
  return [...before, ...reads];
}

interface Reached extends Point {
  readonly at: Micros;
}

/** Records the simulation time at which each store reached each log position. */
class WrittenAt {
  private readonly stores = new Map<string, Reached[]>();
  /** The start time of each timeline. */
  private readonly begun = new Map<number, Micros>();

  note(store: string, { timeline, position, drained }: ProtectedStoreState, at: Micros): void {
    if (!this.begun.has(timeline)) this.begun.set(timeline, at);
    if (drained) return;
    const reached = this.stores.getOrInsert(store, []);
    // A crash discarded the unsynced changes, so no backup contains them.
    while ((reached.at(-1)?.position ?? -1) > position) reached.pop();
    if (reached.at(-1)?.position !== position) reached.push({ timeline, position, at });
  }

  /**
   * Returns whether a state was reached after its store had been replaced. A partitioned store can still apply queued
   * requests, but no active store ever had that state.
   */
  wasAbandoned({ timeline }: Point, at: Micros): boolean {
    return [...this.begun].some(([later, since]) => later > timeline && since < at);
  }

  when({ timeline, position }: Point): Micros | undefined {
    for (const reached of this.stores.values()) {
      const found = reached.find((one) => one.timeline === timeline && one.position >= position);
      if (found !== undefined) return found.at;
    }
    return undefined;
  }
}
