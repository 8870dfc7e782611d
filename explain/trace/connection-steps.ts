/** The steps for dead connections and reconnects. They change no state, but can explain one that is out of date. */
import { instant } from '../base/quantity.ts';
import type { Draft, StepContext } from './context.ts';

const MAX_OF_A_KIND = 2;

export function connectionSteps({ result, reader, verdict, until }: StepContext): Draft[] {
  const { isFinalState, isConfirmedLater, lost, nodes = [] } = verdict?.witness ?? {};
  if (verdict?.status !== 'violated' || (verdict.kind !== 'eventually' && !isFinalState && !(lost && isConfirmedLater)))
    return [];
  const isCited = ({ node = '' }: Draft): number => Number(nodes.includes(node));
  const few = (steps: readonly Draft[]): Draft[] =>
    [...new Map(steps.map((step) => [step.text, step])).values()]
      .toSorted((a, b) => isCited(b) - isCited(a))
      .slice(0, MAX_OF_A_KIND);
  const note = (at: number, node: string, text: string, shownAt = at): Draft => ({
    at,
    kind: 'note',
    node,
    text: `${node} ${text}`,
    row: reader?.firstAt(shownAt) ?? 0,
  });
  // The longer run has shown that the violation outlasts the probe.
  const dead = isConfirmedLater && result.connectionsDueAt !== undefined ? [] : (result.deadConnections ?? []);
  const held = dead
    .filter((one) => one.since <= until && (one.until ?? Infinity) > until)
    .map(({ holder, peer, since }) =>
      note(until, holder, `still holds a connection that the crash of ${peer} at ${instant(since)} has ended`, since),
    );
  const reconnects = (result.reconnects ?? [])
    .filter(({ at }) => at <= until)
    .map(({ at, node, peer, name, isOpen }) =>
      note(
        at,
        node,
        isOpen ? `has reconnected to ${peer} with \`${name}\`` : `has no \`${name}\` to ${peer} from now on`,
      ),
    );
  return [...few(held), ...few(reconnects)];
}
