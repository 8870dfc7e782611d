/** Finds the calls that explain a stale cache: the write to the source, and those that touch the stale entry. */
import type { EvidenceMark } from '../../sim/run/evidence.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import type { ExperimentEvidence } from '../../sim/world/clients/experiment.ts';
import { hasFailed, isRead, isWrite, objectOf } from '../calls/call-graph.ts';
import type { Lane } from './proof-lanes.ts';

const REMOVAL = /^(?:H?DEL|UNLINK)\b/;

/** The last request is the read that got the stale response. The result starts with the likeliest place of the bug. */
export function cacheMarks(
  lanes: readonly Lane[],
  { ignore: [pattern = ''] }: ExperimentEvidence,
): readonly (readonly [ProgramCall | undefined, EvidenceMark])[] {
  const reader = lanes.findLast(({ request }) => request !== undefined);
  const others = lanes.filter((lane) => lane !== reader);
  const isOnEntry = (call: ProgramCall): boolean => !hasFailed(call) && call.name.split(/;? /).includes(pattern);
  const touches = others.flatMap(({ calls }) => calls.filter((call) => isOnEntry(call) && isWrite(call)));
  const fills = touches.filter(({ name }) => !REMOVAL.test(name));
  const fill = fills.toSorted((a, b) => (a.repliedAt ?? a.at) - (b.repliedAt ?? b.at)).at(-1);
  const filler = others.find(({ calls }) => fill !== undefined && calls.includes(fill));
  const source = filler?.calls.findLast((call) => isRead(call) && call.to !== fill?.to && call.id < (fill?.id ?? 0));
  const writes = others
    .filter(({ request }) => request?.route !== reader?.request?.route)
    .flatMap(({ calls }) => calls.filter((call) => isWrite(call) && !hasFailed(call) && !isOnEntry(call)));
  const change = writes.findLast((call) => source !== undefined && objectOf(call) === objectOf(source));
  const removals = touches.filter((call) => !fills.includes(call));
  const changed = [change ?? writes.at(-1), 'source changed'] as const;
  const filled = [fill, 'cache fill'] as const;
  return [
    ...(removals.length === 0 ? [changed, filled] : [filled, changed]),
    ...removals.map((call) => [call, 'invalidation'] as const),
    [source, 'source read'],
    [reader?.calls.findLast((call) => isOnEntry(call) && isRead(call)), 'stale hit'],
  ];
}
