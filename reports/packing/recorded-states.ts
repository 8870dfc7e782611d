/** The states of custom actors as JSON. Their code may need Node, and a browser then cannot compute them by a replay. */
import type { TraceData } from '../../sim/trace/trace.ts';

export type RecordedStates = Pick<TraceData, 'nodes' | 'initial' | 'patches' | 'from'>;

/** Longer states are left out of a report. */
const MAX_CHARACTERS = 4_000_000;

/** Every array in the text starts with its type, so no value of a user can be mistaken for another. */
function tagged(_key: string, value: unknown): unknown {
  if (Array.isArray(value)) return ['', ...value];
  if (value instanceof Map) return ['Map', ...value];
  if (value instanceof Set) return ['Set', ...value];
  if (typeof value === 'bigint') return `${value}n`;
  return typeof value === 'number' && !Number.isFinite(value) ? String(value) : value;
}

function untagged(_key: string, value: unknown): unknown {
  if (!Array.isArray(value)) return value;
  const [type, ...items] = value;
  return type === 'Map' ? new Map(items) : type === 'Set' ? new Set(items) : items;
}

export function packStates({ nodes, node, initial, patches, from, customNodes = [] }: TraceData): string | undefined {
  if (customNodes.length === 0) return undefined;
  const custom = new Set(customNodes);
  const isCustom = (row: string): boolean => custom.has(nodes[node[Number(row) - 1] as number] as string);
  const states: RecordedStates = {
    nodes,
    from,
    initial: Object.fromEntries(customNodes.map((name) => [name, initial[name]])),
    patches: Object.fromEntries(Object.entries(patches).filter(([row]) => isCustom(row))),
  };
  const text = JSON.stringify(states, tagged);
  return text.length > MAX_CHARACTERS ? undefined : text;
}

export const unpackStates = (text: string): RecordedStates => JSON.parse(text, untagged) as RecordedStates;
