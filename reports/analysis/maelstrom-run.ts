/** Recognises the run of a Maelstrom test. */
import type { RunResult } from '../../sim/run/result.ts';

const SERVICES = ['lin-kv', 'seq-kv', 'lww-kv', 'lin-tso'];

export const isMaelstromRun = ({ nodes }: Pick<RunResult, 'nodes'>): boolean =>
  SERVICES.every((name) => nodes.some(({ id, role }) => id === name && role === 'service'));

/** Every test has all services, and most nodes need none. Reports leave out those that got no message. */
export function idleMaelstromServices({ nodes, traffic }: RunResult): readonly string[] {
  if (traffic === undefined || !isMaelstromRun({ nodes })) return [];
  return SERVICES.filter((name) => !traffic.links.some(({ to }) => to === name));
}
