/**
 * The on-disk format of backups, and the logic that restores a state from them.
 *
 * A *full backup* holds the whole table. An *incremental backup* holds the last change of each key since the previous
 * backup. The *log* holds every change, so only the log allows point-in-time recovery between two backups. A restore
 * starts from the newest full backup that is old enough, then applies incremental backups and the log until it meets a
 * gap.
 */
import type { DiskView, Micros } from '../../sim/index.ts';
import type { Change, Point, Restorable, RestoreRequest, Row, TableCopy } from './protocol.ts';

export interface Backup extends Point {
  /** The name of the file that holds the backup. */
  readonly file: string;
  readonly kind: 'full' | 'incremental';
  /** An incremental backup contains the changes after this log position. */
  readonly after: number;
  readonly at: Micros;
  /** The number of rows in a full backup, or of changes in an incremental one. */
  readonly count: number;
  /** For a full backup, the file that holds the log shipped after it. */
  readonly log: string;
}

/** One record in a backup file. */
export type Part = { readonly rows: readonly Row[] } | { readonly changes: readonly Change[] };

type Reading = Pick<DiskView, 'log'>;

/** Reads a full backup. Returns undefined if a record is missing or damaged. */
function tableIn(disk: Reading, { file, count, timeline, position, at }: Backup): TableCopy | undefined {
  const rows = disk.log<Part>(file).flatMap((part) => ('rows' in part ? part.rows : []));
  return rows.length === count ? { timeline, position, at, rows } : undefined;
}

function changesIn(disk: Reading, { file, count }: Backup): readonly Change[] | undefined {
  const changes = disk.log<Part>(file).flatMap((part) => ('changes' in part ? part.changes : []));
  return changes.length === count ? changes : undefined;
}

/** Returns the last change of each key, ordered by log position. */
export function lastChanges(changes: readonly Change[]): readonly Change[] {
  const last = new Map(changes.map((change) => [change.key, change.position]));
  return changes.filter(({ key, position }) => last.get(key) === position);
}

interface Onwards {
  readonly changes: readonly Change[];
  readonly position: number;
}

/**
 * Collects the changes that follow a log position. Uses incremental backups up to the time `whole`, then the log up to
 * the time `to`.
 */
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

/**
 * Returns the requested state, or the nearest earlier one. Returns undefined if no full backup that is old enough can
 * be read.
 */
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

/** Returns the highest log position of a timeline that any backup covers. */
export const reachOf = (backups: readonly Backup[], timeline: number): number =>
  Math.max(-1, ...backups.filter((backup) => backup.timeline === timeline).map(({ position }) => position));

/**
 * Returns the backups that cannot be restored: unreadable ones, and incremental backups whose chain to a retained full
 * backup is broken.
 */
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
