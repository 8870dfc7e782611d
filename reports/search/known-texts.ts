/** Formats the known findings of a search, and the entries that accept new ones. */
import type { FindingIdentity, KnownSummary } from '../../sim/search/known/known-finding.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import { counted } from '../../explain/base/quantity.ts';
import type { RegressionText } from '../base/regression-block.ts';
import { KNOWN_FILE, yamlScalar } from '../model/warning-sections.ts';
import { writesTestedText } from './writes-tested.ts';

const fileOf = ({ known }: SearchSummary): string => known?.file ?? KNOWN_FILE;

/** Counts the entries of a file: `2 known findings in orrery.known.yaml, and 1 for another scenario`. */
export function knownFileText({ file = KNOWN_FILE, entries, ignored }: KnownSummary): string {
  const own = `${counted(entries.length, 'known finding')} in ${file}`;
  if (ignored === undefined) return own;
  const { count, similar } = ignored;
  const example = similar === undefined ? '' : `, ${count === 1 ? '' : 'such as '}"${similar}"`;
  return `${own}, and ${count} for ${count === 1 ? 'another scenario' : 'other scenarios'}${example}`;
}

/** Names an entry: `each job runs once (duplicate), with crash on worker`. */
export function knownName({ check, violation, data, faults }: FindingIdentity): string {
  const details = [violation === 'unclassified' ? '' : violation, data?.join(', ')].filter(Boolean).join(': ');
  const kind = details && ` (${details})`;
  if (faults === undefined) return check + kind;
  return `${check}${kind}, ${faults.length === 0 ? 'without a fault' : `with ${faults.join(' + ')}`}`;
}

type Entry = KnownSummary['entries'][number];

export const hasOccurred = ({ count, inExperiment }: Entry): boolean => count > 0 || inExperiment === true;

/** The totals of a search omit the schedules with only known findings, but the counts of its checks do not. */
export const knownRemarks = ({ known }: SearchSummary): readonly string[] =>
  known?.entries.some(({ count }) => count > 0) ? ['the counts of checks include known findings'] : [];

/** Says how often an entry occurred. A search samples schedules, so it cannot tell that a bug is fixed. */
export function knownOccurrence(entry: Entry, summary: SearchSummary): string {
  const { schedules, experiments } = summary;
  if (entry.count > 0) return `occurred in ${entry.count} of ${counted(schedules, 'schedule')}`;
  if (entry.inExperiment) return 'occurred in an experiment';
  const mismatch = entry.warning ?? entry.mismatch;
  if (mismatch !== undefined) return `matched nothing: ${mismatch}`;
  return `did not occur in ${counted(schedules, 'schedule')}${experiments ? ` or the experiments, with ${writesTestedText(experiments)}` : ''}`;
}

function entryLine({ check, violation, data, faults }: FindingIdentity, scenario: string): string {
  const fields = [
    `scenario: ${yamlScalar(scenario)}`,
    `check: ${yamlScalar(check)}`,
    ...(violation === undefined ? [] : [`violation: ${yamlScalar(violation)}`]),
    ...(data === undefined ? [] : [`data: [${data.map(yamlScalar).join(', ')}]`]),
    ...(faults === undefined ? [] : [`faults: [${faults.map(yamlScalar).join(', ')}]`]),
  ];
  return `- { ${fields.join(', ')}, reason: "" }`;
}

/** Returns the entries of some findings. Those that accept the first one's repro come first. */
function identitiesOf(findings: readonly Finding[]): readonly FindingIdentity[] {
  const [example] = findings;
  const relevanceOf = (one: FindingIdentity): number =>
    2 * Number(one.faults?.join() === example?.patterns?.join()) +
    Number(one.check === example?.property && example.identities?.includes(one) === true);
  return findings.flatMap(({ identities = [] }) => identities).sort((a, b) => relevanceOf(b) - relevanceOf(a));
}

/** Returns the instruction and the YAML lines that accept some findings. The empty reason is an error until it is filled in. */
export function acceptanceOf(findings: readonly Finding[], summary: SearchSummary): RegressionText | undefined {
  const lines = [...new Set(identitiesOf(findings).map((one) => entryLine(one, summary.scenario)))];
  return lines.length === 0 ? undefined : { advice: `add this to ${fileOf(summary)}, with a reason`, lines };
}

/** Lists all that a broad entry has accepted, as the lines that can replace it. */
export const narrowingOf = ({ matched }: Entry, { scenario }: SearchSummary): RegressionText | undefined =>
  matched && {
    advice: 'this entry can hide new bugs. Replace it with the part of these matches that you accept',
    lines: matched.map((one) => entryLine(one, scenario)),
  };
