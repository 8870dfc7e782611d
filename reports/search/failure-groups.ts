/** The failures that the report of a search presents, each with its example and its triggers. */
import { failureGroups, isRough, isSloMiss, type FailureGroup } from '../../sim/search/results/groups.ts';
import type { FaultTarget } from '../../sim/search/trials/fault-places.ts';
import { headingText, whenText } from './finding-text.ts';
import type { FindingEntry } from './search-entry.ts';

export interface TriggerRow {
  /** Its anchor in the page. */
  readonly id: string;
  /** The faults as patterns, or as `faults` if an older search file has none. */
  readonly name: string;
  readonly patterns: readonly string[];
  /** The faults without their times, and with them. */
  readonly texts: readonly string[];
  readonly faults: string;
  /** The time of a single fault, and the seed. */
  readonly when: string;
  readonly targets: readonly FaultTarget[];
  readonly checks: readonly string[];
  /** Whether shrinking has ended before it had tested all the faults. */
  readonly isRough: boolean;
  /** The finding that it belongs to. An SLO's finding has several triggers, and a repro only for its own. */
  readonly entry: FindingEntry;
  readonly isOwn: boolean;
  readonly command: string;
}

export interface GroupEntry {
  readonly id: string;
  readonly title: string;
  readonly impact: FailureGroup['impact'];
  readonly checks: readonly string[];
  readonly example: FindingEntry;
  readonly entries: readonly FindingEntry[];
  /** The distinct triggers. That of the example comes first. */
  readonly triggers: readonly TriggerRow[];
}

type Row = Omit<TriggerRow, 'id'>;

function triggersOf(entry: FindingEntry): readonly Row[] {
  const { finding, replayCommand, triggerCommands = [] } = entry;
  const { triggers = [{ ...finding, texts: finding.necessity.map(({ text }) => text) }] } = finding;
  const rows = triggers.map(({ property, seed, schedule, texts, patterns = [], targets = [] }, i): Row => {
    const isOwn = property === finding.property && JSON.stringify(schedule) === JSON.stringify(finding.schedule);
    const timed = schedule.map((fault, k) => `${texts[k] ?? String(fault['kind'])} ${whenText({ fault })}`);
    const faults = timed.join('; ') || 'no fault';
    const command = isOwn ? replayCommand : (triggerCommands[i] ?? `seed ${seed}`);
    return {
      name: patterns.join(' + ') || faults,
      patterns,
      texts,
      faults,
      when: [...(schedule.length > 1 ? [] : schedule).map((fault) => whenText({ fault })), `seed ${seed}`].join(', '),
      targets,
      checks: [property],
      isRough: isOwn && isRough(finding),
      entry,
      isOwn,
      command,
    };
  });
  return rows.sort((a, b) => Number(b.isOwn) - Number(a.isOwn));
}

const checksOf = (rows: readonly Row[]): readonly string[] => [...new Set(rows.flatMap(({ checks }) => checks))];

const violates = ({ checks, isOwn, entry }: Row, check: string): boolean =>
  checks.includes(check) || (isOwn && entry.finding.alsoViolates?.some(({ property }) => property === check) === true);

/** Cutting off the clients misses an SLO in any design. Such a trigger stays only if its check has no other. */
function withoutClientFaults(rows: readonly Row[]): readonly Row[] {
  const isOnClients = ({ entry }: Row): boolean => entry.finding.affectsClients === true && isSloMiss(entry.finding);
  const covered = checksOf(rows.filter((row) => !isOnClients(row)));
  return rows.filter((row, i) => i === 0 || !isOnClients(row) || row.checks.some((check) => !covered.includes(check)));
}

export function groupEntries(all: readonly FindingEntry[]): readonly GroupEntry[] {
  const byFinding = new Map(all.map((entry) => [entry.finding, entry]));
  const groups = failureGroups([...byFinding.keys()]);
  const headings = groups.map(({ example, findings }) => headingText(example, findings.length === 1));
  return groups.map(({ impact, example, findings }, i) => {
    const id = `failure-${i + 1}`;
    const entries = findings.map((finding) => byFinding.get(finding) as FindingEntry);
    const rows = withoutClientFaults(entries.flatMap(triggersOf));
    const triggers = [...Map.groupBy(rows, ({ name }) => name).values()].map((alike, k) => ({
      ...(alike[0] as Row),
      id: `${id}-${k + 1}`,
      checks: checksOf(rows).filter((check) => alike.some((row) => violates(row, check))),
      targets: alike.flatMap((row) => (row.isRough ? [] : row.targets)),
    }));
    const heading = headings[i] as string;
    const isAmbiguous = headings.indexOf(heading) !== headings.lastIndexOf(heading) && example.experiment === undefined;
    const title = isAmbiguous && example.way ? `${heading} (${example.way})` : heading;
    return { id, title, impact, checks: checksOf(rows), example: entries[0] as FindingEntry, entries, triggers };
  });
}
