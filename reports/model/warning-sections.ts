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

/** Lists the accepted warnings and, if the others fail the command, the entries that would accept them. */
export function acceptanceSection({ warnings, accepted = [], failsStrict }: WarningReview, scenario: string): Section {
  const known = accepted.map(
    ({ code, subject, reason, message }) =>
      `${code}${subject && ` of ${subject}`}${message === undefined ? ` (did not occur${hint(warningKey({ code, subject }), warnings.map(warningKey))})` : ''}: ${oneLine(reason)}`,
  );
  const lines = onePerSubject(failsStrict ? warnings : []).map(
    ({ code, subject }) =>
      `- { scenario: ${yamlScalar(scenario)}, warning: ${yamlScalar(code)}, subject: ${yamlScalar(subject)}, reason: "" }`,
  );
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
