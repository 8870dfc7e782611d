/** Groups the steps of one run into kinds, by role, phase, actions, and whether writes are unsynced. */
import type { Micros } from '../../base/time.ts';
import { mix } from '../../random/mix.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { NodeStep, StepVerb } from '../../world/recording/steps.ts';

export interface StepKind {
  /** The number of its steps so far. */
  seen: number;
  /** The time of its latest step, and the number of its steps at that time and at the time before. */
  lastAt: Micros;
  tied: number;
  tiedBefore: number;
  /** How likely a fault after it is to matter, compared with a step that only sends a message. */
  readonly weight: number;
  /** Whether it sends a message or a response. */
  readonly sends: boolean;
  /** Whether it changes the node's phase, or meets a `sometimes` check. */
  readonly isTurn: boolean;
  /** Whether it writes or syncs, or sends while writes are unsynced. */
  readonly isAtRisk: boolean;
  readonly hasUnsynced: boolean;
  /** Whether its node is a program, or the run has used the web's APIs. */
  readonly usesTcp: boolean;
}

/** The hashes of the actions with one name, as a linked list. */
interface ActionHash {
  readonly verb: StepVerb;
  readonly hash: number;
  readonly next: ActionHash | undefined;
}

export class StepKinds {
  private readonly kinds = new Map<number, StepKind>();
  private readonly names = new Map<string, number>();
  private readonly actions = new Map<string, ActionHash>();
  /** The hash of each node's role and latest phase. */
  private readonly starts: { readonly from: string; readonly hash: number }[] = [];

  /** Counts a step, and returns its kind. */
  count(step: NodeStep): StepKind {
    const { node, from, actions } = step;
    let start = this.starts[node.index];
    if (start?.from !== from)
      this.starts[node.index] = start = { from, hash: mix(mix(this.numberOf(node.role)) + this.numberOf(from)) };
    let { hash } = start;
    let last = 0;
    for (const { verb, name, call } of actions) {
      const action = this.hashOf(verb, call?.detail === undefined ? name : `${name} ${call.detail}`);
      // A broadcast is the same kind of step for any number of receivers.
      if (action !== last) hash = mix(hash + action);
      last = action;
    }
    const hasUnsynced = (node.used.disk?.unsynced ?? 0) > 0;
    const key = (hash + (hasUnsynced ? 1 : 0)) & 0x3fff_ffff;
    let kind = this.kinds.get(key);
    if (kind === undefined) this.kinds.set(key, (kind = kindOf(step, hasUnsynced)));
    kind.seen++;
    if (kind.lastAt !== step.at) {
      kind.lastAt = step.at;
      kind.tiedBefore = kind.tied;
      kind.tied = 0;
    }
    kind.tied++;
    return kind;
  }

  /** Picks a kind by its weight, regardless of how often it has occurred. */
  pick(random: RandomStream): StepKind {
    const all = [...this.kinds.values()];
    return all[weightedIndex(random, all, ({ weight }) => weight)] as StepKind;
  }

  private hashOf(verb: StepVerb, name: string): number {
    const next = this.actions.get(name);
    for (let known = next; known !== undefined; known = known.next) if (known.verb === verb) return known.hash;
    const hash = mix(this.numberOf(verb)) ^ this.numberOf(name);
    this.actions.set(name, { verb, hash, next });
    return hash;
  }

  /** Numbers names. Those that differ only in their digits, such as the files of a log, get the same number. */
  private numberOf(name: string): number {
    let number = this.names.get(name);
    if (number === undefined) {
      const masked = name.replaceAll(/\d+/g, '#');
      number = masked === name ? this.names.size + 1 : this.numberOf(masked);
      this.names.set(name, number);
    }
    return number;
  }
}

function kindOf({ node, actions }: NodeStep, hasUnsynced: boolean): StepKind {
  const does = (...verbs: StepVerb[]): boolean => actions.some(({ verb }) => verbs.includes(verb));
  const sends = does('sends', 'replies');
  const isTurn = does('becomes', 'reaches');
  const isAtRisk = does('writes', 'syncs') || (sends && hasUnsynced);
  const weight = isAtRisk ? 2 : sends || isTurn || does('marks') ? 1 : 0.25;
  const usesTcp = node.actor.spec.process !== undefined || node.world.network.dead.usesWeb;
  return {
    seen: 0,
    lastAt: -1,
    tied: 0,
    tiedBefore: 0,
    weight: node.role === 'client' ? weight / 2 : weight,
    sends,
    isTurn,
    isAtRisk,
    hasUnsynced,
    usesTcp,
  };
}

/** Returns the index of a random item. The weights are positive. */
export function weightedIndex<T>(random: RandomStream, items: readonly T[], weightOf: (item: T) => number): number {
  let mark = random.next() * items.reduce((sum, item) => sum + weightOf(item), 0);
  const index = items.findIndex((item) => (mark -= weightOf(item)) < 0);
  return index < 0 ? items.length - 1 : index;
}
