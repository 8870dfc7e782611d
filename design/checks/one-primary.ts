/** Checks that a replicated store has no split brain. */
import { withPlot, type Plot, type Sample } from '../../sim/check/core/plot.ts';
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { plural } from '../../sim/base/text.ts';
import { instantText, type Check, type Micros, type NodeRef } from '../../sim/index.ts';
import { logReplicaOf, type ReplicationKind } from '../observation/replica-readers.ts';
import { notEvaluated } from './component-verdicts.ts';

/** The options of `onePrimary`. */
export interface OnePrimaryOptions {
  /** The name of the check. */
  readonly name: string;
  /** The nodes of each shard. */
  readonly groups: readonly (readonly NodeRef[])[];
  /** Whether they are primaries and replicas, or Raft servers. */
  readonly store: ReplicationKind;
}

/** The moment at which a primary got a rival. */
interface Takeover {
  readonly rival: string;
  readonly at: Micros;
  readonly length: number;
}

/** Checks that no primary commits a write that it received after another had taken over. One that only believes that it leads does no harm. */
export const onePrimary = ({ name, groups, store }: OnePrimaryOptions): Check => ({
  name,
  kind: 'always',
  promise: 'no primary commits a new write after another has taken over',
  watches: () => groups.flat().map(({ id }) => id),
  begin(view) {
    const peers = new Map(groups.flatMap((nodes) => nodes.map(({ id }) => [id, nodes] as const)));
    // Both are by node and term.
    const primaries = new Set<string>();
    const takeovers = new Map<string, Takeover>();
    const samples: Sample[] = [];
    const plot = (): Plot => ({ title: 'Primaries', kind: 'levels', samples });
    let violation: CheckOutcome | undefined;
    const primaryAt = (id: string): ReturnType<typeof logReplicaOf> | undefined => {
      const state = view.state(id);
      const replica = state === undefined ? undefined : logReplicaOf(store, state);
      return replica?.leads === true ? replica : undefined;
    };
    return {
      handled({ id }) {
        if (view.wantsPlots === true) {
          const leaders = (peers.get(id) ?? []).filter((peer) => primaryAt(peer.id) !== undefined);
          samples.push({ at: view.now, value: leaders.length, limit: 1 });
        }
        const own = peers.has(id) ? primaryAt(id) : undefined;
        if (own === undefined || violation !== undefined) return;
        const tenure = `${id} ${own.term}`;
        primaries.add(tenure);
        for (const { id: peer } of peers.get(id) ?? []) {
          const other = peer === id ? undefined : primaryAt(peer);
          if (other !== undefined && other.term <= own.term)
            takeovers.getOrInsertComputed(`${peer} ${other.term}`, () => ({
              rival: id,
              at: view.now,
              length: other.length,
            }));
        }
        const takeover = takeovers.get(tenure);
        if (takeover === undefined || own.committed <= takeover.length) return;
        const { rival, at } = takeover;
        const sentence = `split brain: ${id} commits a write as the primary, although ${rival} has been one too since ${instantText(at)}`;
        violation = violated(sentence, {
          at: view.now,
          operations: [],
          nodes: [id, rival],
          facts: { kind: 'split brain' },
        });
      },
      finish: () =>
        primaries.size === 0
          ? notEvaluated(name, 'no node became the primary')
          : {
              check: name,
              kind: 'always',
              ...withPlot(violation ?? held(`one primary at a time, in ${plural(primaries.size, 'term')}`), view, plot),
            },
    };
  },
});
