/** Checks that pagination (page-reader.ts) shows each row that exists throughout exactly once. */
import { checkOptions, type Check, type NodeRef, type OptionFields, type RunView } from '../../sim/internal.ts';
import { endCheck, held, violated, type CheckOutcome } from '../base/end-check.ts';

export interface RowsShownOnceOptions {
  /** The name of the check. */
  readonly name: string;
  /**
   * The reader to check.
   * @defaultValue All page readers.
   */
  readonly reader?: NodeRef;
  /**
   * The keys of the rows that exist for the whole run.
   * @defaultValue The check assumes that no row is deleted, and expects every row of a reader's previous pass.
   */
  readonly stableRows?: readonly string[];
}

const OPTIONS: OptionFields<RowsShownOnceOptions> = {
  name: 'the name of the check',
  reader: true,
  stableRows: true,
};

/**
 * Checks that pagination neither skips nor repeats a row that exists throughout. The check is not evaluated if no pass
 * through a list with such a row finished.
 *
 * @throws ConfigError if an option is invalid.
 */
export function rowsShownOnce(options: RowsShownOnceOptions): Check {
  checkOptions(options, OPTIONS, 'rowsShownOnce');
  return endCheck({
    name: options.name,
    kind: 'history',
    promise: 'pagination shows each row that exists throughout exactly once',
    evaluate: (view) => verdictOf(view, options),
  });
}

function verdictOf({ operations }: RunView, { reader, stableRows }: RowsShownOnceOptions): CheckOutcome {
  const lists = operations.filter(
    ({ f, outcome, client }) =>
      f === 'browse' && outcome === 'ok' && (reader === undefined || `${client}/`.startsWith(`${reader.id}/`)),
  );
  const shownBefore = new Map<string, readonly string[]>();
  let evaluated = 0;
  for (const { id, client, completedAt, output } of lists) {
    const keys = output as readonly string[];
    const shown = new Map<string, number>();
    for (const key of keys) shown.set(key, (shown.get(key) ?? 0) + 1);
    const owed = stableRows ?? shownBefore.get(client) ?? [];
    shownBefore.set(client, keys);
    if (owed.length > 0) evaluated++;
    const wrong = owed.find((key) => shown.get(key) !== 1);
    if (wrong === undefined) continue;
    const message = `${client} was shown ${wrong} ${shown.get(wrong) ?? 0} times, although the row existed throughout`;
    return violated(message, { at: completedAt, operations: [id] });
  }
  if (evaluated === 0) return { status: 'undecided', unjudged: true, message: 'no reader finished a non-empty list' };
  return held(`all ${evaluated} passes showed every stable row exactly once`);
}
