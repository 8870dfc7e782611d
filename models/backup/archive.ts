/**
 * What backups are on a disk, and which state can be made of them.
 *
 * A *full copy* is a whole table. An *incremental copy* has the last change of each key since the copy before it. The *log* has every change, and
 * alone can stop between two copies. A state is made from the newest full copy that is early enough, the incremental copies that follow from
 * it, and the log after them, as far as one follows from the other.
 */
import type { DiskView, Micros } from '../../sim/index.ts';
import type { Change, Point, Restorable, RestoreRequest, Row, TableCopy } from './protocol.ts';

export interface Backup extends Point {
  /** Its file. */
  readonly file: string;
  readonly kind: 'full' | 'incremental';
  /** An incremental copy has what was changed after this position. */
  readonly after: number;
  readonly at: Micros;
  /** Rows, or changes. */
  readonly count: number;
  /** Of a full copy: the file with the log from then on. */
  readonly log: string;
}

/** What a file of a copy is a log of. */
export type Part = { readonly rows: readonly Row[] } | { readonly changes: readonly Change[] };

type Reading = Pick<DiskView, 'log'>;

/** Undefined: a part of it is missing or damaged. */
function tableIn(disk: Reading, { file, count, timeline, position, at }: Backup): TableCopy | undefined {
  const rows = disk.log<Part>(file).flatMap((part) => ('rows' in part ? part.rows : []));
  return rows.length === count ? { timeline, position, at, rows } : undefined;
}

function changesIn(disk: Reading, { file, count }: Backup): readonly Change[] | undefined {
  const changes = disk.log<Part>(file).flatMap((part) => ('changes' in part ? part.changes : []));
  return changes.length === count ? changes : undefined;
}

/** The last change of each key, in the order of their positions. */
export function lastChanges(changes: readonly Change[]): readonly Change[] {
  const last = new Map(changes.map((change) => [change.key, change.position]));
  return changes.filter(({ key, position }) => last.get(key) === position);
}

interface Onwards {
  readonly changes: readonly Change[];
  readonly position: number;
}

/** What follows from a point, up to an instant. Incremental copies are used up to `whole`, and the log behind them. */
function onwards(
  disk: Reading,
  backups: readonly Backup[],
  { timeline, position: from }: Point,
  { to, whole }: { readonly to: Micros; readonly whole: Micros },
): Onwards {
  const own = backups.filter((backup) => backup.timeline === timeline);
  const incremental = own.filter(({ kind, at }) => kind === 'incremental' && at <= whole);
  let log: ReadonlyMap<number, Change> | undefined;
  const found: Change[] = [];
  let position = from;
  for (;;) {
    const next = incremental
      .filter((backup) => backup.after <= position && backup.position > position)
      .sort((a, b) => b.position - a.position)
      .map((backup) => ({ backup, changes: changesIn(disk, backup) }))
      .find(({ changes }) => changes !== undefined);
    if (next !== undefined) {
      for (const change of next.changes ?? []) if (change.position > position) found.push(change);
      position = next.backup.position;
      continue;
    }
    log ??= new Map(own.flatMap((backup) => logIn(disk, backup)).map((change) => [change.position, change]));
    const one = log.get(position + 1);
    if (one === undefined || one.at > to) return { changes: found, position };
    found.push(one);
    position++;
  }
}

const logIn = (disk: Reading, { kind, log }: Backup): readonly Change[] =>
  kind === 'full' ? disk.log<Change>(log) : [];

/** The state that was asked for, or the nearest one before it. Undefined: no copy that is early enough can be read. */
export function restorableFrom(
  disk: Reading,
  backups: readonly Backup[],
  { after, to = Infinity, undo }: RestoreRequest,
): Restorable | undefined {
  const limits = { to, whole: Math.min(to, undo?.from ?? Infinity) };
  const isUndone = ({ at, value }: Change): boolean =>
    undo !== undefined && value === undefined && at >= undo.from && at <= undo.to;
  const from = (start: Point): Restorable => {
    const { changes, position } = onwards(disk, backups, start, limits);
    return { timeline: start.timeline, position, changes: changes.filter((change) => !isUndone(change)) };
  };
  const fulls = backups.filter(({ kind, at }) => kind === 'full' && at <= limits.whole).reverse();
  if (after !== undefined && after.timeline === fulls[0]?.timeline) {
    const news = from(after);
    if (news.position >= reachOf(backups, after.timeline)) return news;
  }
  for (const full of fulls) {
    const copy = tableIn(disk, full);
    if (copy !== undefined) return { ...from(copy), copy };
  }
  return undefined;
}

/** The last position of a timeline that a copy has. */
export const reachOf = (backups: readonly Backup[], timeline: number): number =>
  Math.max(-1, ...backups.filter((backup) => backup.timeline === timeline).map(({ position }) => position));

/** The backups that are of no use: unreadable ones, and incremental copies that follow from none that is kept. */
export function unrestorable(disk: Reading, backups: readonly Backup[]): readonly Backup[] {
  const always = { to: Infinity, whole: Infinity };
  const reached = backups
    .filter((backup) => backup.kind === 'full' && tableIn(disk, backup) !== undefined)
    .map((full) => ({ full, end: onwards(disk, backups, full, always).position }));
  return backups.filter((backup) =>
    backup.kind === 'full'
      ? !reached.some(({ full }) => full === backup)
      : changesIn(disk, backup) === undefined ||
        !reached.some(
          ({ full, end }) =>
            full.timeline === backup.timeline && full.position <= backup.position && end >= backup.position,
        ),
  );
}
