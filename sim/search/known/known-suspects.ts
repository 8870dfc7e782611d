/** Matches the suspects of experiments with known findings, and derives the entries that accept them. */
import { EXPERIMENT_CHECKS, type Suspect } from '../../world/clients/experiment.ts';
import { isAbout, violationName, type FindingIdentity } from './known-finding.ts';

const namesCause = (entry: FindingIdentity, { oracle, cause, formerCause = cause }: Suspect): boolean =>
  !entry.faults?.length && isAbout(entry, [EXPERIMENT_CHECKS[oracle]], cause, formerCause);

/** An entry must cover all data of a suspect. A table does not cover its columns, because it stands for whole rows. */
export const accepts = (entry: FindingIdentity, suspect: Suspect): boolean =>
  namesCause(entry, suspect) && (suspect.data ?? []).every((name) => entry.data?.includes(name) ?? true);

/** Returns the narrowest entries that accept all these suspects: one for each cause. */
export const entriesFor = (suspects: readonly Suspect[]): FindingIdentity[] =>
  [...Map.groupBy(suspects, ({ oracle, cause }) => `${oracle} ${cause}`).values()].map((own) => {
    const { oracle, cause, data } = own[0] as Suspect;
    return {
      check: EXPERIMENT_CHECKS[oracle],
      violation: violationName(cause),
      ...(data && { data: [...new Set(own.flatMap((one) => one.data ?? []))].sort() }),
    };
  });

/** Returns the data that no entry for the suspect's cause lists. It is empty if the cause has no entry at all. */
export function newDataOf(suspect: Suspect, entries: readonly FindingIdentity[]): string[] {
  const own = entries.filter((entry) => namesCause(entry, suspect));
  return own.length === 0 ? [] : (suspect.data ?? []).filter((name) => !own.some(({ data }) => data?.includes(name)));
}
