/** Gives each schedule a few of the request sequences that an exploration has found. */
import { carrying, type RequestSequence } from '../../world/clients/request-sequence.ts';

/** Every schedule has one of this many first writes, which are the most central. */
const CENTRAL = 3;
/** The number of further writes in a schedule. */
const WRITES = 2;

/**
 * Returns the sequences for the run with this seed (see `runSeedOf`), so that all of them take turns. The schedules of
 * a systematic search share one run without faults, which must therefore have every sequence.
 */
export function sequencesFor(all: readonly RequestSequence[], seed: string): readonly RequestSequence[] {
  const k = Number(/\/t?(?:[rden]|storm)?(\d+)$/.exec(seed)?.[1]);
  if (Number.isNaN(k)) return all;
  const reads = all.filter(({ route }) => route.startsWith('GET '));
  const writes = all.filter(({ route }) => !route.startsWith('GET '));
  // Each round starts one further, or a write could always meet the same kind of drill.
  const turnOf = (n: number): number => (n + Math.floor(n / writes.length)) % writes.length;
  const chosen = [
    writes[k % Math.min(CENTRAL, writes.length)],
    ...Array.from({ length: WRITES }, (_, i) => writes[turnOf(WRITES * k + i + 1)]),
    reads[k % reads.length],
  ];
  return carrying(
    all[0],
    [...new Set(chosen)].filter((one) => one !== undefined),
  );
}
