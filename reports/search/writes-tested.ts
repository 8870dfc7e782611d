/** Counts the writes that the experiments of a search have tested. */
import { counted } from '../../explain/base/quantity.ts';
import type { ExperimentSummary } from '../../sim/search/results/summary.ts';

/** Returns `12 of 201 writes tested (3 only in part)`. */
export function writesTestedText({ writes, tested, untested }: ExperimentSummary): string {
  const own = tested.filter((route) => writes?.includes(route) ?? !/^(GET|HEAD) /.test(route));
  // The subject of a race between two routes is `POST /a with POST /b`.
  const withGaps = new Set(untested.flatMap(({ subject, isData }) => (isData ? [] : subject.split(' with '))));
  const partly = own.filter((route) => withGaps.has(route)).length;
  const count = writes?.length ? `${own.length} of ${counted(writes.length, 'write')}` : counted(own.length, 'write');
  return `${count} tested${partly === 0 ? '' : ` (${partly} only in part)`}`;
}
