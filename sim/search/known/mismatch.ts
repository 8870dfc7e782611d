/** Detects entries that may be misspelt, so that a typo does not look like a fix. */
import { hint, nearest } from '../../base/nearest.ts';
import { oneLine } from '../../base/text.ts';
import { isAssertionName } from '../../check/core/assertions.ts';
import { EXPERIMENT_CHECKS } from '../../world/clients/experiment.ts';
import type { Coverage } from '../coverage/coverage.ts';
import { ENDS_WITHOUT_ERROR } from '../trials/trial.ts';
import { violationName, type FindingIdentity, type KnownSummary } from './known-finding.ts';

/** The titles of checks and the kinds of violations are sentences, and so longer than other names. */
const LONGEST = 400;

interface Searched {
  readonly coverage: Pick<Coverage, 'checks'>;
  readonly findings: readonly { readonly identities?: readonly FindingIdentity[] }[];
  readonly experiments?: unknown;
  readonly known?: KnownSummary;
}

/** Sets `mismatch` on the entries of a complete summary. It replaces that of a shard, which has seen fewer runs. */
export function withMismatches<S extends Searched>(summary: S): S {
  if (summary.known === undefined) return summary;
  const entries = summary.known.entries.map(({ mismatch: _earlier, ...entry }) => {
    const mismatch = entry.count > 0 || entry.inExperiment ? undefined : mismatchOf(entry, summary);
    return mismatch === undefined ? entry : { ...entry, mismatch };
  });
  return { ...summary, known: { ...summary.known, entries } };
}

/** Says why an entry that did not occur may be wrong. Returns undefined if there is no sign of that. */
function mismatchOf(entry: FindingIdentity, { coverage, findings, experiments }: Searched): string | undefined {
  const check = oneLine(entry.check);
  const identities = findings.flatMap((finding) => finding.identities ?? []);
  const found = identities.map((one) => oneLine(one.check));
  // The check of a run that ends with an error is named after that error, so a fix removes it.
  if (check.startsWith(`${ENDS_WITHOUT_ERROR}: `))
    return found.includes(check) ? undefined : similarTo('check', check, found);
  if (coverage.checks === undefined) return undefined;
  const namesByCheck = Object.entries(coverage.checks).map(([title, ids]) => [title, ...Object.keys(ids)].map(oneLine));
  const ofExperiments: readonly string[] = Object.values(EXPERIMENT_CHECKS);
  const names = [...namesByCheck.flat(), ...found, ...(experiments === undefined ? [] : ofExperiments)];
  if (!names.includes(check)) {
    const problem = isAssertionName(check) ? 'no run reached this assertion' : 'no run had this check';
    return problem + hint(check, [...names, ...ofExperiments], LONGEST);
  }
  if (entry.violation === undefined) return undefined;
  const titles = namesByCheck.find((some) => some.includes(check)) ?? [check];
  const violations = identities.flatMap((one) => (titles.includes(oneLine(one.check)) ? (one.violation ?? []) : []));
  const violation = violationName(entry.violation);
  if (entry.data !== undefined && violations.includes(violation))
    return 'a new finding has this violation with other data';
  return violations.includes(violation) ? undefined : similarTo('violation', violation, violations);
}

function similarTo(key: string, given: string, found: readonly string[]): string | undefined {
  const similar = nearest(given, found, LONGEST);
  return similar && `a new finding has a similar ${key}; did you mean ${JSON.stringify(similar)}?`;
}
