/** Lists the distinct calls of a run without faults, and when each of them occurs. */
import type { Micros } from '../../base/time.ts';
import type { ResolvedLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisNode, NemesisTopology } from '../../faults/nemesis/topology.ts';
import { pilotRun } from '../../run/pilot.ts';
import type { Scenario } from '../../run/scenario.ts';
import { SERVICE_NAME } from '../../trace/service-requests.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { Action, NodeStep, StepCall } from '../../world/recording/steps.ts';
import { callKey, type CallCoverage } from '../coverage/call-coverage.ts';
import { componentOf } from '../trials/signature.ts';
import type { Trial } from '../trials/trial.ts';

/** One request. The times of the actions that did not happen are absent. */
export interface Occurrence {
  readonly caller: Node;
  readonly callee: Node;
  readonly name: string;
  readonly timeout: Micros | undefined;
  readonly sentAt: Micros;
  /** For a program, the bytes that completed the request. */
  readonly content: unknown;
  /** Whether no other occurrence has this content, so that a request with it is a retry. */
  isUnique: boolean;
  receivedAt?: Micros;
  repliedAt?: Micros;
  resumedAt?: Micros;
  /** The rough size of the response, if the request succeeded. */
  size?: number;
  /** Whether the callee had unsynced writes when it responded. */
  hasUnsynced?: boolean;
}

export interface ObservedCall extends Omit<CallCoverage, 'failures'> {
  /** In the order of time. */
  readonly occurrences: Occurrence[];
}

/** The number of occurrences that are kept before, within and after the time for faults. */
const KEPT = 50;

export const serviceOf = ({ actor }: Node): string | undefined =>
  (actor.spec as { readonly [SERVICE_NAME]?: string })[SERVICE_NAME];

/** Returns the name that a node shares with those that run the same code. */
function sharedName(self: NemesisNode, nodes: readonly NemesisNode[]): string {
  const { id, role, group = self.component } = self;
  if (group !== undefined) return group;
  const component = componentOf(self);
  const peers = nodes.filter((node) => node.role === role);
  const instances = peers.filter((node) => componentOf(node) === component);
  if (id.startsWith(`${component}.`)) return component;
  return instances.length === 1 ? id : instances.length === peers.length ? role : component;
}

/** Measures a response in values, or for a program in units of eight bytes, to distinguish a poll with results from an empty one. */
function sizeOf(body: unknown, depth = 0): number {
  if (typeof body === 'string') return depth === 0 ? Math.ceil(body.length / 8) : 1;
  if (typeof body !== 'object' || body === null) return Number(body !== undefined && body !== null);
  return depth === 2 ? 1 : Object.values(body).reduce<number>((sum, value) => sum + sizeOf(value, depth + 1), 0);
}

class CallLog {
  readonly until = Infinity;
  readonly calls = new Map<string, ObservedCall>();
  private readonly topology: NemesisTopology;
  private readonly limits: ResolvedLimits;
  private readonly names: string[] = [];
  private readonly open = new WeakMap<StepCall, Occurrence>();

  constructor(topology: NemesisTopology, limits: ResolvedLimits) {
    this.topology = topology;
    this.limits = limits;
  }

  step({ at, node, actions }: NodeStep): void {
    for (const action of actions) {
      const { verb, call, body } = action;
      if (call === undefined) continue;
      if (verb === 'sends') this.add(at, node, action, call);
      const occurrence = this.open.get(call);
      if (occurrence === undefined) continue;
      if (verb === 'receives') occurrence.receivedAt ??= at;
      else if (verb === 'resumes') occurrence.resumedAt ??= at;
      else if (verb !== 'sends') occurrence.repliedAt ??= at;
      if (verb !== 'replies') continue;
      occurrence.size ??= sizeOf(body);
      occurrence.hasUnsynced ??= (node.used.disk?.unsynced ?? 0) > 0;
    }
  }

  private add(at: Micros, caller: Node, { name, peer: callee, body }: Action, call: StepCall): void {
    // The calls within a service, such as replication, are not the code under test.
    if (callee === undefined || callee === caller || serviceOf(caller) !== undefined) return;
    const label = call.detail === undefined ? name : `${name} (${call.detail})`;
    const ends = { caller: this.nameOf(caller), callee: this.nameOf(callee), name: label };
    const key = callKey(ends);
    if (!this.calls.has(key)) this.calls.set(key, { ...ends, occurrences: [] });
    const { occurrences } = this.calls.get(key) as ObservedCall;
    const twin = occurrences.find(({ content }) => content === body);
    if (twin !== undefined) twin.isUnique = false;
    const isUnique = body !== undefined && twin === undefined;
    const earlier = occurrences.at(-KEPT);
    if (earlier !== undefined && this.periodOf(earlier.sentAt) === this.periodOf(at)) return;
    const occurrence = { caller, callee, name, timeout: call.timeout, sentAt: at, content: body, isUnique };
    occurrences.push(occurrence);
    this.open.set(call, occurrence);
  }

  private periodOf(at: Micros): number {
    return Number(at >= this.limits.begin) + Number(at >= this.limits.heal);
  }

  private nameOf(node: Node): string {
    const { nodes } = this.topology;
    return (this.names[node.index] ??= serviceOf(node) ?? sharedName(nodes[node.index] as NemesisNode, nodes));
  }
}

/** Returns the calls in the order of their first occurrence. */
export function observeCalls(
  scenario: Scenario,
  run: Pick<Trial, 'seed' | 'params'>,
  topology: NemesisTopology,
  limits: ResolvedLimits,
): readonly ObservedCall[] {
  const log = new CallLog(topology, limits);
  pilotRun(scenario, run, log);
  return [...log.calls.values()];
}
