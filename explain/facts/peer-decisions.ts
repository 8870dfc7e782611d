/** Finds the decisions that a node notes about another, such as the ejection of a backend. They redirect many requests at once. */
import type { Micros } from '../../sim/base/time.ts';
import type { TraceReader } from './trace-reader.ts';

/** The rows of a trace, grouped into events. */
interface TraceEvents {
  readonly reader: TraceReader;
  readonly eventOf: ArrayLike<number>;
  /** Returns true for a row of a built-in component. The notes of other nodes are their users' logs. */
  isOfDesign(row: number): boolean;
}

interface Decision {
  readonly event: number;
  readonly repeats: readonly number[];
}

const MAX_KINDS = 2;
const MAX_OF_A_KIND = 3;

/** Returns whether a row is the note of a built-in component that names another node. */
export function isPeerDecision(events: TraceEvents, row: number): boolean {
  const { kind, node, label } = events.reader.row(row);
  const isPeer = (word: string): boolean => word !== node && events.reader.trace.nodes.includes(word);
  return kind === 'note' && events.isOfDesign(row) && label.split(' ').some(isPeer);
}

/** Returns the events of the first distinct notes since a time, each with its repetitions. The last of a kind also has all later ones. */
export function peerDecisions(events: TraceEvents, since: Micros): readonly Decision[] {
  const ids = new Set(events.reader.trace.nodes);
  const notes = [...events.reader.of('note')].filter(({ at, row }) => at >= since && isPeerDecision(events, row));
  const kinds = Map.groupBy(notes, ({ label }) =>
    label.replaceAll(/\S+/g, (word) => (ids.has(word) || /\d/.test(word) ? '_' : word)),
  );
  return [...kinds.values()].slice(0, MAX_KINDS).flatMap((alike) => {
    const labels = [...new Set(alike.map(({ label }) => label))].slice(0, MAX_OF_A_KIND);
    const groups = Map.groupBy(alike, ({ label }) => (labels.includes(label) ? label : labels.at(-1)));
    return [...groups.values()].map((group) => {
      const [event = 0, ...repeats] = new Set(group.map(({ row }) => events.eventOf[row] as number));
      return { event, repeats };
    });
  });
}
