/**
 * The definition of when replicas must agree, for scenarios and YAML designs: two replicas must not differ throughout
 * a time limit in which no fault excuses them.
 *
 * A fault counts only if it disturbs a replica, a link between replicas, or their load. While a temporary one lasts,
 * it excuses the whole group, because any replica may hold the missing update. A permanent one restarts the limit, and
 * then excuses all pairs but those that are still in contact with each other and with a majority.
 */
import { durationText, instantText, type Micros } from '../../base/time.ts';
import { undecided } from '../../base/diagnostics/undecided.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { disturbedLinks } from '../../faults/core/reach.ts';
import { overAt } from '../../faults/core/schedule.ts';
import { targetsOf } from '../../faults/core/targets.ts';
import { FAULT_TRAITS } from '../../faults/core/traits.ts';
import type { RunView } from '../core/check.ts';

/** The nodes that have exchanged messages in a run, in either direction. */
export class Contacts {
  private readonly peers = new Map<string, Set<string>>();

  constructor(view: RunView) {
    for (const [from, to] of view.usedLinks?.() ?? []) {
      this.of(from).add(to);
      this.of(to).add(from);
    }
  }

  of(node: string): Set<string> {
    return this.peers.getOrInsertComputed(node, () => new Set());
  }

  /** Returns `nodes` and those that are connected to them, through nodes that are `included`. */
  around(nodes: readonly string[], included: (node: string) => boolean = () => true): ReadonlySet<string> {
    const reached = new Set(nodes);
    for (const node of reached) for (const peer of this.of(node)) if (included(peer)) reached.add(peer);
    return reached;
  }
}

export interface ReplicaGroup {
  readonly replicas: readonly string[];
  /** Other nodes through which updates may travel. */
  readonly relays?: readonly string[];
  /** Set if updates come from a leader. Returns the time since which a node leads at the end of the run, or `Infinity`. */
  readonly leadsSince?: ((node: string) => Micros) | undefined;
}

/** A period in which two replicas differed. */
export interface Difference {
  readonly nodes: readonly [string, string];
  readonly from: Micros;
  readonly until: Micros;
}

interface Period {
  readonly at: Micros;
  readonly until: Micros;
}

type Disturbs = (a: string, b: string) => boolean;

/** The faults of a finished run that concern one group of replicas. */
export class ReplicaFaults {
  /** The temporary faults, and the start of each permanent one. */
  private readonly periods: Period[] = [];
  private readonly permanent: { readonly at: Micros; readonly disturbs: Disturbs }[] = [];
  private readonly excuses = new Map<string, readonly Period[]>();
  private readonly group: ReplicaGroup;
  private readonly contacts: Contacts;
  private readonly end: Micros;

  constructor(view: RunView, contacts: Contacts, group: ReplicaGroup) {
    this.group = group;
    this.contacts = contacts;
    this.end = view.end;
    const members = [...group.replicas, ...(group.relays ?? [])];
    for (const { at, until, fault } of view.faults.filter((one) => one.at < view.end)) {
      const disturbs = fault === undefined ? () => true : this.reachOf(fault, view);
      if (!members.some((a) => members.some((b) => (a !== b || members.length === 1) && disturbs(a, b)))) continue;
      const healedAt = fault === undefined ? until : overAt(fault);
      this.periods.push({ at, until: healedAt ?? at });
      if (healedAt === undefined && !(fault && FAULT_TRAITS[fault.kind].allowsConvergence))
        this.permanent.push({ at, disturbs });
    }
  }

  get hasPermanent(): boolean {
    return this.permanent.length > 0;
  }

  /** The time at which the last temporary fault ends or the last permanent one starts, or 0. */
  get settledAt(): Micros {
    return this.periods.reduce((latest, { until }) => Math.max(latest, until), 0);
  }

  /** Returns the time at which a difference has outlasted the limit without an excuse, if it does. */
  overdueAt({ nodes, from, until }: Difference, within: Micros): Micros | undefined {
    const excuses = this.excusesOf(nodes);
    const starts = [from, ...excuses.map((one) => one.until)].filter(
      (at) => at >= from && at + within <= until && !excuses.some((one) => one.at < at + within && one.until > at),
    );
    return starts.length === 0 ? undefined : Math.min(...starts) + within;
  }

  isExcusedPermanently({ nodes, until }: Difference): boolean {
    return this.excusesOf(nodes).some((one) => one.until === Infinity && one.at < until);
  }

  /** Returns the verdict for a run that ends less than `within` after its faults, or after the last operation at `busyUntil`. */
  endsEarly(within: Micros, busyUntil: Micros = 0): ReturnType<typeof undecided> | undefined {
    if (this.settledAt > this.end)
      return undecided('fault-never-heals', 'a fault on the replicas outlasts the run, so convergence is not required');
    const from = Math.max(this.settledAt, busyUntil);
    if (from + within <= this.end) return undefined;
    return undecided(
      'run-too-short',
      `the run ended at ${instantText(this.end)}, less than ${durationText(within)} after ${instantText(from)}, when the last fault or operation ended`,
    );
  }

  private reachOf(fault: Fault, { nodes }: RunView): Disturbs {
    if (fault.kind === 'traffic-spike' || fault.kind === 'hot-key') {
      const connected = this.contacts.around(this.group.replicas);
      const addsLoad = targetsOf(fault, nodes).some((node) => connected.has(node));
      return () => addsLoad;
    }
    const selects = disturbedLinks(fault, nodes);
    return (a, b) => selects({ id: a }, { id: b }) || selects({ id: b }, { id: a });
  }

  private excusesOf([a, b]: Difference['nodes']): readonly Period[] {
    return this.excuses.getOrInsertComputed(`${a}\n${b}`, () => [
      ...this.periods,
      ...this.permanent.map(({ at }) => ({ at, until: Math.max(at, this.inContactFrom(a, b, at)) })),
    ]);
  }

  /** Returns the time from which two replicas can agree despite the permanent faults that have started by `now`. */
  private inContactFrom(a: string, b: string, now: Micros): Micros {
    const { replicas, relays = [], leadsSince } = this.group;
    const isCut: Disturbs = (x, y) => x !== y && this.permanent.some(({ at, disturbs }) => at <= now && disturbs(x, y));
    if (isCut(a, b)) return Infinity;
    if (leadsSince !== undefined) return Math.min(leadsSince(a), leadsSince(b));
    const isInContact =
      this.contacts.of(a).has(b) &&
      relays.every((relay) => !isCut(a, relay) && !isCut(b, relay)) &&
      replicas.every((other) => isCut(a, other) === isCut(b, other)) &&
      2 * replicas.filter((other) => !isCut(a, other)).length > replicas.length;
    return isInContact ? now : Infinity;
  }
}

export const excusedPermanently = (difference: string): ReturnType<typeof undecided> =>
  undecided('fault-never-heals', `${difference}, but a fault on the replicas never heals`);

/** Completes the message of a check that held with the replicas that it could not read at the end. */
export function withUnobserved(message: string, replicas: readonly string[], view: RunView): string {
  const down = view.nodes.filter(({ id, status }) => replicas.includes(id) && isDown(status)).map(({ id }) => id);
  return down.length === 0 ? message : `${message}; not compared, because down at the end: ${down.join(', ')}`;
}

export const isDown = (status: RunView['nodes'][number]['status']): boolean => status !== 'up' && status !== 'paused';
