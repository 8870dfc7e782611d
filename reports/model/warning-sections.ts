/** The sections about warnings, which every command shares. */
import { ruleOf } from '../../sim/base/diagnostics/diagnostic.ts';
import { sift, withIntendedLine, type Exceptions } from '../../sim/base/diagnostics/exceptions.ts';
import { hint } from '../../sim/base/nearest.ts';
import { oneLine } from '../../sim/base/text.ts';
import {
  onePerSubject,
  reviewWarnings,
  warningKey,
  type Warning,
  type WarningPolicy,
  type WarningReview,
} from '../../sim/base/diagnostics/warning.ts';
import {
  caveatBlock,
  listBlock,
  plainSection,
  snippetBlock,
  type Block,
  type Outline,
  type ReportStatus,
  type Section,
} from './report.ts';

export const KNOWN_FILE = 'orrery.known.yaml';

/** Quotes a string unless YAML certainly reads it as that string. */
export function yamlScalar(text: string): string {
  if (/^[a-z][\w ./-]*\w$/i.test(text) && !/^(true|false|null)$/i.test(text)) return text;
  return JSON.stringify(text).replaceAll(
    /[\p{C}\p{Zl}\p{Zp}\ufffd]/gu,
    (char) => `\\U${(char.codePointAt(0) as number).toString(16).padStart(8, '0')}`,
  );
}

export const warningText = ({ code, message }: Warning): string => `${message} [${code}]`;

export const warningSection = ({ warnings }: WarningReview): Section => ({
  kind: 'warnings',
  title: 'Warnings',
  blocks: [caveatBlock('', warnings.map(warningText))],
});

export const searchGapBlock = ({ gaps = [] }: Outline): Block => listBlock('undecided', gaps.map(warningText));

/** The number of matched warnings that an entry lists. */
const MAX_MATCHED = 5;

/** Shows what an entry hides. If it accepts every cause, each line has the cause with which to narrow it. */
function acceptedLines(entry: NonNullable<WarningReview['accepted']>[number], open: readonly Warning[]): string[] {
  const { code, subject, cause, reason, message, matched = [] } = entry;
  const name = `${code}${subject && ` of ${subject}`}${cause === undefined ? '' : ` (${cause})`}`;
  const absence = message === undefined ? ` (did not occur${hint(warningKey(entry), open.map(warningKey))})` : '';
  const lines = matched.map((one) => `matched${one.cause === cause ? '' : ` (cause: ${one.cause})`}: ${one.message}`);
  const more = lines.splice(MAX_MATCHED).length;
  return [
    `${name}${absence}: ${oneLine(reason)}`,
    ...lines,
    ...(more > 0 ? [`and ${more} more, which the JSON report lists`] : []),
  ];
}

function entryLine({ code, subject, cause }: Warning, scenario: string): string {
  const fields = { scenario, warning: code, subject, ...(cause !== undefined && { cause }), reason: '' };
  const texts = Object.entries(fields).map(([key, value]) => `${key}: ${yamlScalar(value)}`);
  return `- { ${texts.join(', ')} }`;
}

/** Lists the accepted warnings and, if the others fail the command, the entries that would accept them. */
export function acceptanceSection({ warnings, accepted = [], failsStrict }: WarningReview, scenario: string): Section {
  const known = accepted.flatMap((entry) => acceptedLines(entry, warnings));
  const lines = onePerSubject(failsStrict ? warnings : []).map((one) => entryLine(one, scenario));
  const advice = `to accept a warning, add its line to ${KNOWN_FILE}, with a reason`;
  return plainSection(
    'Accepting warnings',
    listBlock('accepted', known),
    snippetBlock('accept', failsStrict && { advice, lines }),
  );
}

/** Returns the status of a search that would have passed. */
function statusWith(deciding: readonly Warning[], { failsStrict }: WarningReview): ReportStatus {
  if (deciding.some(({ code }) => ruleOf(code).severity === 'violation')) return 'failed';
  if (deciding.length > 0) return 'undecided';
  return failsStrict ? 'failed' : 'passed';
}

/** Applies a policy, and the keys that the scenario lists as `intended`, to the diagnostics of a search. */
export function reviewed(
  outline: Outline,
  policy: WarningPolicy | undefined,
  intended: readonly string[] = [],
): Outline {
  const exceptions: Exceptions = new Map();
  for (const entry of policy?.accepted ?? []) exceptions.set(warningKey(entry), 'accepted');
  for (const key of intended) exceptions.set(key, 'intended');
  const { deciding, warnings } = sift(outline.warnings, exceptions);
  const review = reviewWarnings(warnings, policy);
  const gaps = deciding.map((one) => ({ ...one, message: withIntendedLine(one.message, [one]) }));
  return {
    ...outline,
    ...review,
    ...(gaps.length > 0 && { gaps }),
    status: outline.status === 'passed' ? statusWith(deciding, review) : outline.status,
  };
}
