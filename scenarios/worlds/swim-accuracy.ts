/**
 * The accuracy that SWIM must provide during faults, derived from its members' states: a member that can reach the
 * others is not declared dead.
 */
import type { AccuracyClaim, AccuracyWatch, Micros, NodeView, RunView } from '../../sim/index.ts';
import type { SwimState } from '../../models/index.ts';

/** The probe results of one incarnation of a member. */
interface Prober {
  readonly life: number;
  /** The probes that were answered late and those that were not answered, by target. */
  readonly late: Missed;
  readonly unanswered: Missed;
}

/** The latest count of such probes for each target, and the time of the most recent one. */
type Missed = Map<string, { readonly count: number; readonly at: Micros }>;

/** Tracks the last time that each node was down, and that a probe between each pair of nodes failed. */
class ReachabilityWatch implements AccuracyWatch {
  private readonly view: RunView;
  private readonly members: readonly NodeView[];
  private readonly probers = new Map<string, Prober>();
  private readonly lastDown = new Map<string, Micros>();
  private readonly window: Micros;

  constructor(view: RunView, window: Micros) {
    this.view = view;
    this.window = window;
    this.members = view.nodes.filter(({ role }) => role === 'member');
  }

  handled({ id, status, life, state }: NodeView): void {
    const { now } = this.view;
    for (const member of this.members) if (member.status !== 'up') this.lastDown.set(member.id, now);
    if (status !== 'up') return;
    let prober = this.probers.get(id);
    if (prober?.life !== life) {
      prober = { life, late: new Map(), unanswered: new Map() };
      this.probers.set(id, prober);
      this.lastDown.set(id, now);
    }
    const { late, unanswered } = state as SwimState;
    this.note(prober.late, late);
    this.note(prober.unanswered, unanswered);
  }

  private note(missed: Missed, counts: ReadonlyMap<string, number>): void {
    for (const [target, count] of counts)
      if (missed.get(target)?.count !== count) missed.set(target, { count, at: this.view.now });
  }

  mistake(observer: string, member: string): string | undefined {
    if (this.wasDown(member) || this.wasDown(observer)) return undefined;
    if (!this.isInTouch(member, observer) || !this.isInTouch(observer, member)) return undefined;
    return 'both have been up and connected to the others: all their probes were answered, most of them directly';
  }

  private readonly wasDown = (id: string): boolean => this.isRecent(this.lastDown.get(id));
  private readonly isRecent = (at: Micros | undefined): boolean => at !== undefined && at > this.view.now - this.window;

  /**
   * Returns whether `id` is connected to all members except `but`: a majority are up and have responded directly, all
   * others that are up have responded indirectly, and it considers none of them dead.
   */
  private isInTouch(id: string, but: string): boolean {
    const { late, unanswered } = this.probers.get(id) as Prober;
    const { members } = this.view.node(id).state as SwimState;
    const others = this.members.map((node) => node.id).filter((other) => other !== id && other !== but);
    const up = others.filter((other) => !this.wasDown(other));
    const isCut = up.some((other) => this.isRecent(unanswered.get(other)?.at) || members.get(other)?.status === 'dead');
    return !isCut && 2 * up.filter((other) => !this.isRecent(late.get(other)?.at)).length > others.length;
  }
}

/**
 * Creates the accuracy claim, based on what the two members have observed during `window`. A verdict is not a false
 * alarm if the declared member or the observer was paused or unreachable for most members.
 */
export const reachabilityAccuracy = (window: Micros): AccuracyClaim => ({
  name: 'no reachable live node is declared dead',
  promise: 'a member that can reach all but one of the others is not declared dead by a member that also can',
  begin: (view) => new ReachabilityWatch(view, window),
});
