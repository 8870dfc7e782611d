/**
 * Reports what each node does in each event, by name: what it receives, sends, writes and so on. Reactive search aims
 * faults at these steps. Watching never changes a run.
 */
import type { Micros } from '../../base/time.ts';
import type { CallOp, Response } from '../calls/call.ts';
import { EventKind } from '../event-kind.ts';
import type { Node } from '../nodes/node.ts';
import type { World } from '../world.ts';

/**
 * The things that a node can do, each with a name:
 *
 * - `receives`, `sends`: a message or request
 * - `replies`, `rejects`: the response to a request, named after the request
 * - `resumes`: a response has arrived, named after its request
 * - `fires`: a timer
 * - `writes`, `syncs`: a file is written, or has become durable
 * - `boots`: the node starts, named after its role
 * - `becomes`: a new phase
 * - `marks`: a call of `ctx.mark`, as `name=state`
 * - `reaches`: a `sometimes` check, or an assertion, is met for the first time
 */
export type StepVerb =
  | 'receives'
  | 'sends'
  | 'replies'
  | 'rejects'
  | 'resumes'
  | 'fires'
  | 'writes'
  | 'syncs'
  | 'boots'
  | 'becomes'
  | 'marks'
  | 'reaches';

/** One request with its response. The four actions of a call refer to the same object. */
export interface StepCall {
  /** Distinguishes calls of the same name, such as the COMMITs of different transactions. */
  readonly detail?: string | undefined;
  /** For a program, the data that the call writes, as its service declares it. A pending write needs a commit. */
  readonly access?: (() => { readonly writes: readonly string[]; readonly isPending?: boolean }) | undefined;
  /** The caller's timeout, if it is known. */
  readonly timeout?: Micros;
  /** For a program, the connection of the call, with the time at which the caller closed it. */
  readonly connection?: { readonly closedAt?: Micros };
}

export interface Action {
  readonly verb: StepVerb;
  readonly name: string;
  /** The real name, if `name` has a masked secret. A fault can wait for either. */
  readonly unmasked?: string;
  /** Another verb and name for which a fault can wait, such as `TCP 8080` for a WebSocket message. */
  readonly alias?: Pick<Action, 'verb' | 'name'> | undefined;
  /** The node at the other end of a message. */
  readonly peer: Node | undefined;
  /** Absent for a one-way message. */
  readonly call?: StepCall | undefined;
  /** The content of a response, or for a program the bytes that completed the message. */
  readonly body?: unknown;
}

/** Everything that one node did in one event, in order. */
export interface NodeStep {
  readonly at: Micros;
  readonly node: Node;
  /** The node's phase before the step. */
  readonly from: string;
  readonly actions: readonly Action[];
}

/** A step of the current event. Most events have one step, so a linked list saves an array for each. */
interface OpenStep extends NodeStep {
  from: string;
  actions: Action[];
  next: OpenStep | undefined;
}

const callOf = (kind: number, payload: unknown): CallOp | undefined =>
  kind === EventKind.response
    ? (payload as Response).call
    : kind === EventKind.request
      ? (payload as CallOp)
      : undefined;

/** Almost every fault outlasts a shorter timer. */
const SHORTEST_TIMER: Micros = 100_000;

/** Collects actions while an event is handled. Assign it to `world.steps` before the world starts. */
export class StepWatcher {
  /** Receives each timer that an actor or an async node starts. */
  onTimer: ((node: Node, length: Micros) => void) | undefined = undefined;
  private readonly world: World;
  private readonly listener: (step: NodeStep) => void;
  private readonly phases: string[] = [];
  private readonly maskedNames = new Map<string, string>();
  private readonly timers = new Map<Node, Micros[]>();
  private open: OpenStep | undefined = undefined;
  private last!: OpenStep;

  constructor(world: World, listener: (step: NodeStep) => void) {
    this.world = world;
    this.listener = listener;
  }

  note(node: Node, verb: StepVerb, name: string, peer?: Node): void {
    if (verb === 'boots') this.phases[node.index] = '';
    this.observe(node, { verb, name, peer });
  }

  /** Adds an action that a node with `nameOfFile` has named itself. */
  report(node: Node, action: Action): void {
    const step = this.stepOf(node);
    const { actions } = step;
    // Most steps have one or two actions, and `push` would reserve room for 17.
    if (actions.length === 0) step.actions = [action];
    else if (actions.length === 1) step.actions = [actions[0] as Action, action];
    else actions.push(action);
  }

  /**
   * Notes the length of a program's timer, or of an expiry in a service. Jitter makes many lengths of one timer, so a length
   * counts only if none within a quarter of it is known.
   * @internal
   */
  noteTimer(node: Node, length: Micros): void {
    if (length < SHORTEST_TIMER || !Number.isFinite(length)) return;
    const known = this.timers.getOrInsert(node, []);
    if (!known.some((one) => Math.abs(one - length) < length / 4)) known.push(length);
  }

  /** @internal */
  timersOf(node: Node): readonly Micros[] {
    return this.timers.get(node) ?? [];
  }

  /** Makes a change of the node's phase in this event a step, even without another action. */
  touch(node: Node): void {
    this.stepOf(node);
  }

  sent(from: number, to: number, kind: number, message: number, payload: unknown): void {
    const verb = kind !== EventKind.response ? 'sends' : (payload as Response).succeeded ? 'replies' : 'rejects';
    const { nodes } = this.world;
    const name = this.nameOf(kind, message, payload);
    const call = callOf(kind, payload);
    const body = kind === EventKind.response ? (payload as Response).value : undefined;
    this.observe(nodes[from] as Node, { verb, name, peer: nodes[to], call, body });
  }

  /** Notes the message that the queue has just popped. */
  received(): void {
    const { queue, nodes } = this.world;
    const verb = queue.kind === EventKind.response ? 'resumes' : 'receives';
    const name = this.nameOf(queue.kind, queue.a, queue.payload);
    const call = callOf(queue.kind, queue.payload);
    this.observe(nodes[queue.node] as Node, { verb, name, peer: nodes[queue.b], call });
  }

  /** Reports the steps of the event that has just ended. A machine that answers for a dead process takes no step. */
  flush(): void {
    const { open, phases } = this;
    this.open = undefined;
    for (let step = open; step !== undefined; step = step.next) {
      const { node, actions } = step;
      if (node.status !== 'up' && node.status !== 'paused') continue;
      const { phase, index } = node;
      step.from = phases[index] ?? '';
      if (phase !== step.from) actions.push({ verb: 'becomes', name: phase, peer: undefined });
      phases[index] = phase;
      if (this.world.mask !== undefined) step.actions = actions.map((action) => this.masked(action));
      if (actions.length > 0) this.listener(step);
    }
  }

  /** Findings and regression tests name steps, and a route or key can contain a secret. */
  private masked(action: Action): Action {
    const name = this.maskedNames.get(action.name) ?? this.world.mask?.(action.name) ?? action.name;
    this.maskedNames.set(action.name, name);
    return name === action.name ? action : { ...action, name, unmasked: action.name };
  }

  /** The messages and timers of a program are TCP segments and ticks of its event loop, so they are left out. */
  private observe(node: Node, action: Action): void {
    const { nameOfFile } = node;
    if (nameOfFile === undefined) return this.report(node, action);
    const { actions } = this.stepOf(node);
    const { verb, peer } = action;
    if (verb === 'writes' || verb === 'syncs') {
      // One system call can write many records.
      const name = nameOfFile(action.name);
      const last = actions.at(-1);
      if (last?.verb !== verb || last.name !== name) actions.push({ verb, name, peer });
    } else if (peer === undefined && verb !== 'fires') actions.push(action);
  }

  private stepOf(node: Node): OpenStep {
    if (this.open !== undefined && this.last.node === node) return this.last;
    for (let step = this.open; step !== undefined; step = step.next) if (step.node === node) return step;
    const step: OpenStep = { at: this.world.now, node, from: '', actions: [], next: undefined };
    if (this.open === undefined) this.open = step;
    else this.last.next = step;
    return (this.last = step);
  }

  private nameOf(kind: number, message: number, payload: unknown): string {
    if (kind === EventKind.response) return (payload as Response).call.message;
    return this.world.messages.names[message] as string;
  }
}
