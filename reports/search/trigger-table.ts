/** The table of the triggers of a failure. */
import { counted } from '../../explain/base/quantity.ts';
import { brief } from '../../explain/facts/headline.ts';
import { isSloMiss } from '../../sim/search/results/groups.ts';
import { listBlock, type Block } from '../model/report.ts';
import type { GroupEntry, TriggerRow } from './failure-groups.ts';
import { faultNoun } from './finding-text.ts';

/** A trigger that was not isolated can have dozens of faults. Its repro has them all. */
const MAX_FAULTS = 6;

const faultsCell = ({ faults, texts }: TriggerRow): string =>
  texts.length <= MAX_FAULTS
    ? faults
    : `${texts.slice(0, MAX_FAULTS).join('; ')}; and ${texts.length - MAX_FAULTS} more`;

/** The rows that the terminal shows. */
const MAX_ROWS = 8;
/** A longer list of patterns says less than their number. */
const MAX_PATTERNS = 3;
/** A longer first cell does not widen its column. */
const COLUMN_WIDTH = 56;

/** Names the faults of a trigger as precisely as its column allows. */
export function triggerName({ name, texts, patterns, isRough, entry }: TriggerRow): string {
  const exact = texts.join(' + ');
  if (isRough)
    return `some of ${name.length <= COLUMN_WIDTH - 8 && patterns.length > 1 ? name : counted(entry.finding.schedule.length, 'fault')}`;
  if (exact !== '' && exact.length <= COLUMN_WIDTH) return exact;
  if (patterns.length <= MAX_PATTERNS) return name;
  return `${patterns.slice(0, MAX_PATTERNS - 1).join(' + ')} + ${patterns.length - MAX_PATTERNS + 1} more`;
}

/** Formats the first rows in two columns. `total` includes the rows that the caller has left out. */
function aligned(rows: readonly (readonly [string, string])[], total = rows.length): readonly string[] {
  const shown = rows.slice(0, total === MAX_ROWS + 1 ? total : MAX_ROWS);
  const width = Math.max(0, ...shown.map(([{ length }]) => length).filter((length) => length <= COLUMN_WIDTH));
  const lines = shown.map(([first, second]) => `${first.padEnd(width)}  ${second}`);
  return total > shown.length ? [...lines, `and ${total - shown.length} more in the search report`] : lines;
}

/** Of the triggers whose faults are not all known to be needed, the terminal shows one or two. */
function triggerLines(triggers: readonly TriggerRow[]): readonly string[] {
  const rough = triggers.filter(({ isRough }) => isRough);
  const shown = [...triggers.filter(({ isRough }) => !isRough), ...rough.slice(0, rough.length === 2 ? 2 : 1)];
  return aligned(
    shown.map((one) => [triggerName(one), one.isOwn ? one.command : one.when]),
    triggers.length,
  );
}

const distinct = (texts: readonly string[]): readonly string[] => [...new Set(texts)].sort();

function placeOf({ targets }: TriggerRow): string {
  const components = distinct(targets.map(({ component }) => component));
  return components.length === 0 || components.length > MAX_PATTERNS ? 'several components' : components.join(', ');
}

/** Lists for each component the kinds of fault under which an SLO is missed. */
function missLines({ triggers, checks }: GroupEntry): readonly string[] {
  const rows = [...Map.groupBy(triggers, placeOf)].map(([place, own]): [string, string] => {
    const faults = own.map(
      (one) => distinct(one.targets.map(({ family }) => faultNoun(family))).join(' + ') || triggerName(one),
    );
    const notes = [
      ...(checks.length > 1 ? own.flatMap((one) => one.checks) : []),
      ...own
        .flatMap(({ entry: { finding } }) => finding.singlePointOfFailure ?? [])
        .map((node) => `single point of failure ${node}`),
    ];
    return [place, distinct(faults).join(', ') + (notes.length === 0 ? '' : ` (${distinct(notes).join(', ')})`)];
  });
  return aligned(rows);
}

/** Returns no block for a failure with one trigger. The table of missed SLOs includes the example. */
export function triggerBlocks(group: GroupEntry): readonly Block[] {
  const { triggers, example, checks } = group;
  if (triggers.length < 2) return [];
  const isMiss = isSloMiss(example.finding);
  const listed = isMiss ? [...Map.groupBy(triggers, placeOf).values()].flat() : triggers.slice(1);
  const others = `${listed.length} more, which may have ${listed.length === 1 ? 'another cause' : 'other causes'}`;
  const intro = isMiss ? 'these faults are enough to miss an SLO, and others may be:' : `${others}:`;
  const lines = isMiss ? missLines(group) : triggerLines(listed);
  const rows = listed.map((one) => {
    const violation = [
      ...(checks.length > 1 || !one.isOwn ? [one.checks.join(', ')] : []),
      ...(one.isOwn ? [brief(one.entry.finding.message, true)] : []),
    ];
    return [
      isMiss ? placeOf(one) : one.isRough ? triggerName(one) : one.name,
      faultsCell(one),
      violation.join(': '),
      one.command,
    ];
  });
  const heads = [isMiss ? 'component' : 'trigger', 'faults', 'violation', 'replay'];
  return [
    {
      ...listBlock('triggers', intro, [intro, ...lines]),
      ...(!isMiss && { terse: [`${others}; see the search report`] }),
    },
    { style: 'table', heads, rows, ids: listed.map(({ id }) => id) },
  ];
}
