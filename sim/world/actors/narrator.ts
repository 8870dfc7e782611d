/**
 * Lets a model state what an event means: `ctx.narrator?.say('commits write x = 1')`.
 *
 * A node has a narrator only while rows are recorded, so other runs do not even build the text. A model must never base
 * a decision on its narrator, and must not read a clock or a random stream for a sentence.
 */
import { partitionPoint } from '../../base/binary-search.ts';
import type { Micros } from '../../base/time.ts';
import type { Trace } from '../../trace/trace.ts';
import type { NodeWording } from '../../base/vocabulary.ts';
import type { NodeRef } from './actor.ts';
import type { Node } from '../nodes/node.ts';

/** At the time `at`, a leader committed the positions after `from`, up to and including `to`. */
export interface Commit {
  readonly from: number;
  readonly to: number;
  readonly at: Micros;
}

export class Narrator {
  private readonly node: Node;
  private readonly trace: Trace;
  /** By log, in the order of positions. All narrators of a run share it, because no replica knows its own lag. */
  private readonly commits: Map<string, Commit[]>;

  constructor(node: Node, trace: Trace, commits: Map<string, Commit[]>) {
    this.node = node;
    this.trace = trace;
    this.commits = commits;
  }

  /** Records a sentence about the current event. It has no subject and no full stop. */
  say(predicate: string): void {
    this.trace.addSentence(this.node.world.now, this.node.index, predicate);
  }

  /** Returns ` for api.1` while the node handles a message from api.1, and otherwise an empty string. */
  get forSender(): string {
    const { nodes, sender } = this.node.world;
    return nodes[sender] === undefined ? '' : ` for ${nodes[sender].id}`;
  }

  /** Returns the name of a node's component, or else its own. */
  componentOf({ id, index }: NodeRef): string {
    return this.node.world.nodes[index]?.component?.name ?? id;
  }

  /** Records a leader's progress. It replaces whatever an earlier leader committed after `from`. */
  committed(log: string, from: number, to: number): void {
    const commits = this.commits.getOrInsert(log, []);
    commits.length = partitionPoint(commits, (commit) => commit.to <= from);
    commits.push({ from, to, at: this.node.world.now });
  }

  /** Returns the age of the first commit after `position`, such as `400 ms`, or undefined if none was recorded. */
  lagAt(log: string, position: number): string | undefined {
    const commits = this.commits.get(log) ?? [];
    const missing = commits[partitionPoint(commits, ({ to }) => to <= position)];
    if (missing === undefined) return undefined;
    const millis = Number(((this.node.world.now - missing.at) / 1_000).toPrecision(3));
    const age = millis < 1_000 ? `${millis} ms` : `${millis / 1_000} s`;
    return missing.from > position ? `at least ${age}` : age;
  }
}

export function wordingOf({ actor, guard, component }: Node): NodeWording {
  const isOfDesign = component?.isBuiltIn === true;
  return {
    isOfDesign,
    ...(component && { component: component.name }),
    ...((guard === undefined || isOfDesign) && { vocabulary: actor.spec.vocabulary ?? {} }),
  };
}
