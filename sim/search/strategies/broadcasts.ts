/** Recognises broadcasts: the messages of one name that a node sends, in one step, to several nodes of one role. */
import { valueAt } from '../../base/collections.ts';
import { uncounted } from '../../run/counting-runs.ts';
import { pilotRun } from '../../run/pilot.ts';
import type { RunOptions } from '../../run/run-options.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { Node } from '../../world/node.ts';
import type { NodeStep } from '../../world/steps.ts';

/** The number of receivers of each kind of broadcast, other than its sender. */
export type FanOuts = ReadonlyMap<string, number>;

/** A group has a majority that leaves out a member from this size on. */
export const SMALLEST_GROUP = 3;
const SURVEYED_STEPS = 20_000;

export const messageKind = (from: Node, name: string, to: Node): string => `${from.role}\n${name}\n${to.role}`;

/** Adds the broadcasts of a step to `fanOuts`. The sender and at least one receiver must be among `peers`. */
export function noteBroadcasts(
  { node, actions }: NodeStep,
  peers: ReadonlySet<string>,
  fanOuts: Map<string, number>,
): void {
  const sends = actions.filter(({ verb, peer }) => verb === 'sends' && peer !== node);
  if (sends.length < 2 || !peers.has(node.id)) return;
  const groups = new Map<string, Set<Node>>();
  for (const { name, peer } of sends)
    if (peer) valueAt(groups, messageKind(node, name, peer), () => new Set()).add(peer);
  for (const [kind, [...receivers]] of groups) {
    const members = receivers.length + Number(receivers[0]?.role === node.role);
    if (members >= SMALLEST_GROUP && receivers.some(({ id }) => peers.has(id))) fanOuts.set(kind, receivers.length);
  }
}

/** Returns the broadcasts in a run without faults. */
export function surveyBroadcasts(
  scenario: Scenario,
  options: Omit<RunOptions, 'faults'>,
  peers: ReadonlySet<string>,
): FanOuts {
  const fanOuts = new Map<string, number>();
  let steps = 0;
  pilotRun(uncounted(scenario), options, {
    until: Infinity,
    get isDone(): boolean {
      return steps >= SURVEYED_STEPS;
    },
    step(step) {
      steps++;
      noteBroadcasts(step, peers, fanOuts);
    },
  });
  return fanOuts;
}
