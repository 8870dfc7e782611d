/** The sections about warnings, which every command shares. */
import { hint } from '../../sim/base/nearest.ts';
import { oneLine } from '../../sim/base/text.ts';
import {
  onePerSubject,
  reviewWarnings,
  warningKey,
  type Warning,
  type WarningPolicy,
  type WarningReview,
} from '../../sim/base/warning.ts';
import { caveatBlock, listBlock, plainSection, snippetBlock, type Outline, type Section } from './report.ts';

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

/** Applies a policy to the outline of a search. */
export function reviewed(outline: Outline, policy: WarningPolicy | undefined): Outline {
  const review = reviewWarnings(outline.warnings, policy);
  return {
    ...outline,
    ...review,
    status: review.failsStrict && outline.status === 'passed' ? 'failed' : outline.status,
  };
}
