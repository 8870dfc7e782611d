/**
 * Checks election safety: at most one node ever leads in each term, even at different times (Raft §5.2; in Paxos, one
 * proposer per ballot).
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { instantText } from '../base/time.ts';
import type { Check, NodeView } from './core/check.ts';
import { nodesOfRoles } from './core/roles.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import type { Verdict, Witness } from './core/verdict.ts';
import { plural } from '../base/text.ts';

export interface OneLeaderOptions<S> {
  /** Returns the term in which a node with this state is the leader, or undefined if it is not a leader. */
  readonly leader: (state: S) => number | undefined;
  /**
   * The roles of the nodes to watch.
   * @defaultValue All nodes.
   */
  readonly roles?: readonly string[];
  /**
   * The title of the check.
   * @defaultValue `'one leader per term'`
   */
  readonly name?: string;
}

const ONE_LEADER_OPTIONS: OptionFields<OneLeaderOptions<never>> = {
  leader: "a function from a node's state to the term in which it leads",
  roles: true,
  name: true,
};

/**
 * Checks that leader election never causes split brain: no two nodes lead in the same term, even at different times.
 */
export function oneLeaderPerTerm<S>(options: OneLeaderOptions<S>): Check {
  checkOptions(options, ONE_LEADER_OPTIONS, 'oneLeaderPerTerm');
  const { leader, roles, name = 'one leader per term' } = options;
  return {
    name,
    kind: 'always',
    promise: 'in each term at most one node ever leads',
    watches: (view) => nodesOfRoles(view, roles, `${name}: roles`).map(({ id }) => id),
    begin(view) {
      const leaders = new Map<number, { readonly id: string; readonly since: number }>();
      let witness: Witness | undefined;
      return {
        handled(node: NodeView): void {
          if (witness !== undefined || (node.status !== 'up' && node.status !== 'paused')) return;
          const term = leader(node.state as S);
          if (term === undefined) return;
          const known = leaders.get(term);
          if (known === undefined) leaders.set(term, { id: node.id, since: view.now });
          else if (known.id !== node.id) {
            const sentence = `${known.id} led in term ${term} from ${instantText(known.since)}, and ${node.id} leads in the same term at ${instantText(view.now)}`;
            const violation = { code: 'two-leaders', node: known.id, peer: node.id };
            witness = {
              sentence,
              at: view.now,
              operations: [],
              nodes: [known.id, node.id],
              facts: { term },
              violation,
            };
          }
        },
        isViolated: () => witness !== undefined,
        finish(): Verdict {
          if (witness !== undefined)
            return { check: name, kind: 'always', status: 'violated', message: witness.sentence, witness };
          if (leaders.size === 0) return notEvaluated({ name, kind: 'always' }, 'no node ever became leader');
          return {
            check: name,
            kind: 'always',
            status: 'held',
            message: `${plural(leaders.size, 'term')} with a leader`,
          };
        },
      };
    },
  };
}
