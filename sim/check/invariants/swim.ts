/**
 * Invariants of the SWIM membership protocol (Das, Gupta and Motivala, DSN 2002, §4.2 and §4.3).
 *
 * A member's incarnation number never decreases while it runs, and only the member itself raises it. Updates follow the
 * precedence rules: alive i overrides any lower incarnation, suspect i also overrides alive i, and dead overrides both.
 * A dead member therefore rejoins only with a higher incarnation. Every running member detects every crash within a
 * bound (strong completeness: see swim-completeness.ts). Members that are up and reachable are not declared dead
 * (accuracy).
 *
 * By default, accuracy is checked only outside faults, because a partitioned member is indistinguishable from a dead
 * one. A custom accuracy claim can also cover faults. Each event scans the member's table, unless the view's revision
 * number is unchanged.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { ordinal } from '../../base/ordinal.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
  type Violations,
} from './shared-observer.ts';
import { Completeness, parseDetectionBound, type DetectionBound, type ProtocolPeriods } from './swim-completeness.ts';
import { plural } from '../../base/text.ts';

/** One member's view of another member. */
export interface MemberOpinion {
  readonly status: 'alive' | 'suspect' | 'dead';
  readonly incarnation: number;
}

/** The state of a SWIM member that the checks read. Members are identified by node name. */
export interface SwimView {
  /** The member's own incarnation number. */
  readonly incarnation: number;
  /** The member's view of each other member. */
  readonly members: Iterable<readonly [id: string, opinion: MemberOpinion]>;
  /**
   * A number that changes whenever the view does, so that unchanged views are skipped.
   * @defaultValue The view is scanned at every event.
   */
  readonly revision?: number;
  /**
   * The number of protocol periods that the member has started since it booted. Required if `noticedWithin` is in
   * periods.
   */
  readonly period?: number;
}

/** Defines when declaring a running member dead counts as a false positive. */
export interface AccuracyClaim {
  /** The title of the accuracy check. */
  readonly name: string;
  readonly promise: string;
  begin(view: RunView): AccuracyWatch;
}

/** The callbacks of an accuracy claim during one run. */
export interface AccuracyWatch {
  /** Called after a watched node has handled an event, before any declaration of death in that event is checked. */
  handled?(node: NodeView): void;
  /**
   * Called when a member that is up has been declared dead. Returns why that is a false positive ("it is up and …"), or
   * undefined if it is acceptable.
   */
  mistake(observer: string, member: string): string | undefined;
}

export interface SwimOptions<S> extends InvariantOptions {
  /** Returns the incarnation and the membership table in a member's state. */
  readonly view: (state: S) => SwimView;
  /**
   * The time within which every running member must detect a crash. A bound in protocol periods applies under any
   * faults, and the check is of kind `always`. A bound in virtual time assumes accurate clocks, and the check is of
   * kind `eventually`.
   */
  readonly noticedWithin: Duration | ProtocolPeriods;
  /**
   * Defines which declarations of death are false positives.
   * @defaultValue Any against a member that is up, except between the first fault and `settle` after the last.
   */
  readonly accuracy?: AccuracyClaim;
  /**
   * The number of false positives to tolerate.
   * @defaultValue `0`
   */
  readonly falsePositives?: number;
  /**
   * The time after the last fault until the default accuracy claim applies again.
   * @defaultValue `noticedWithin`, or 0 if that is in periods.
   */
  readonly settle?: Duration;
}

const SWIM_OPTIONS: OptionFields<SwimOptions<never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  noticedWithin: 'a duration such as "250ms", or { periods }',
  accuracy: true,
  falsePositives: true,
  settle: true,
};

const INCARNATIONS = 'only a member raises its own incarnation';
const PRECEDENCE = 'membership updates follow the precedence rules';
const RETURN = 'a dead member rejoins only with a higher incarnation';
const COMPLETE = 'every crash is noticed';

/**
 * Checks the invariants of SWIM gossip membership: incarnation numbers, update precedence, and the completeness and
 * accuracy of failure detection. Returns one check per invariant.
 * @throws ConfigError if an option is invalid.
 */
export function swimInvariants<S>(options: SwimOptions<S>): readonly Check[] {
  checkOptions(options, SWIM_OPTIONS, 'swimInvariants');
  const bound = parseDetectionBound(options.noticedWithin);
  const settle = options.settle === undefined ? bound.within : parseDuration(options.settle, 'swimInvariants.settle');
  const accuracy = options.accuracy ?? outsideFaults(settle ?? 0);
  const allowed = options.falsePositives ?? 0;
  const changes = ({ changes: count }: SwimReading<S>): string => plural(count, 'membership update');
  return sharedChecks<SwimReading<S>>({
    ...options,
    begin: (view, breaches) => new SwimReading(options, { bound, accuracy, allowed }, view, breaches),
    properties: [
      {
        name: INCARNATIONS,
        promise: 'a member’s incarnation never decreases while it runs, and no other member raises it',
        held: changes,
      },
      {
        name: PRECEDENCE,
        promise:
          'only suspect and dead override alive, only dead overrides suspect, and a higher incarnation overrides any status',
        held: changes,
      },
      {
        name: RETURN,
        promise: 'a member that was declared dead is considered alive again only with a higher incarnation',
        held: changes,
      },
      {
        name: COMPLETE,
        kind: bound.within === undefined ? 'always' : 'eventually',
        promise: `every running member detects a crash within ${bound.text}`,
        held: ({ completeness: { noticed, pending } }) =>
          `${noticed} times${pending > 0 ? `; ${pending} more were not due before the end` : ''}`,
        open: ({ completeness: { noticed, pending } }) =>
          bound.within !== undefined && noticed === 0 && pending > 0
            ? `the run ended less than ${bound.text} after the crash`
            : undefined,
      },
      {
        name: accuracy.name,
        promise: allowed === 0 ? accuracy.promise : `${accuracy.promise}, except for ${allowed} false positives`,
        held: ({ mistakes, excused }) => `${mistakes} false positives, and ${excused} more that are acceptable`,
      },
    ],
  });
}

/**
 * The default accuracy claim: a member that is up is not declared dead, except during faults and for `settle`
 * afterwards.
 */
const outsideFaults = (settle: Micros): AccuracyClaim => ({
  name: 'members that are up are not declared dead',
  promise: `no member that is up is declared dead before the faults, or later than ${durationText(settle)} after them`,
  begin: (view) => ({
    mistake() {
      const { now, firstFaultAt = Infinity, healedAt = Infinity } = view;
      return now >= firstFaultAt && now <= healedAt + settle ? undefined : 'it is up';
    },
  }),
});

interface Claims {
  readonly bound: DetectionBound;
  readonly accuracy: AccuracyClaim;
  readonly allowed: number;
}

interface Observer {
  readonly life: number;
  incarnation: number;
  revision: number | undefined;
  period: number | undefined;
  readonly opinions: Map<string, MemberOpinion>;
}

class SwimReading<S> extends InvariantObserver<SwimOptions<S>> {
  changes = 0;
  mistakes = 0;
  excused = 0;
  readonly completeness: Completeness;
  private readonly claims: Claims;
  private readonly accuracy: AccuracyWatch;
  private readonly observers = new Map<string, Observer>();
  /** The highest incarnation number that each member has had. */
  private readonly highest = new Map<string, number>();

  constructor(options: SwimOptions<S>, claims: Claims, view: RunView, breaches: Violations) {
    super(options, view, breaches);
    this.claims = claims;
    this.accuracy = claims.accuracy.begin(view);
    this.completeness = new Completeness(claims.bound, view, (breach) =>
      breaches.report(COMPLETE, 'unnoticed-crash', breach),
    );
  }

  handled(node: NodeView): void {
    this.accuracy.handled?.(node);
    const { id, life } = node;
    if (!isRunning(node)) {
      this.observers.delete(id);
      this.completeness.crashed(id, this.observers);
      return;
    }
    let observer = this.observers.get(id);
    if (observer?.life !== life) {
      observer = { life, incarnation: -Infinity, revision: undefined, period: undefined, opinions: new Map() };
      this.observers.set(id, observer);
      this.completeness.booted(id);
    }
    const now = this.options.view(node.state as S);
    observer.period = now.period;
    if (now.revision === undefined || now.revision !== observer.revision) this.read(id, observer, now);
    observer.revision = now.revision;
    this.completeness.ran(id, observer);
  }

  finish(): void {
    this.completeness.finish();
  }

  private read(id: string, observer: Observer, now: SwimView): void {
    this.checkOwn(id, observer, now.incarnation);
    for (const [member, opinion] of now.members) {
      if (member === id) continue;
      const before = observer.opinions.get(member);
      if (before?.status === opinion.status && before.incarnation === opinion.incarnation) continue;
      this.changes++;
      observer.opinions.set(member, { status: opinion.status, incarnation: opinion.incarnation });
      this.checkSource(id, member, opinion);
      if (before !== undefined) this.checkPrecedence(id, member, before, opinion);
      if (opinion.status === 'dead' && before?.status !== 'dead') this.checkAccuracy(id, member, opinion);
    }
  }

  private checkOwn(id: string, observer: Observer, incarnation: number): void {
    if (incarnation < observer.incarnation) {
      this.breaches.report(INCARNATIONS, 'incarnation-decreased', {
        sentence: `${id} goes back from incarnation ${observer.incarnation} to ${incarnation}`,
        nodes: [id],
        facts: { from: observer.incarnation, to: incarnation },
      });
    }
    observer.incarnation = incarnation;
    this.highest.set(id, Math.max(this.highest.get(id) ?? incarnation, incarnation));
  }

  private checkSource(id: string, member: string, { incarnation }: MemberOpinion): void {
    const own = this.highest.get(member);
    if (own === undefined || incarnation <= own) return;
    this.breaches.report(INCARNATIONS, 'unknown-incarnation', {
      sentence: `${id} knows ${member} with incarnation ${incarnation}, but ${member} itself has had none above ${own}`,
      nodes: [id, member],
      facts: { incarnation, own },
    });
  }

  private checkPrecedence(id: string, member: string, before: MemberOpinion, now: MemberOpinion): void {
    if (overrides(now, before)) return;
    const property = before.status === 'dead' && now.status !== 'dead' ? RETURN : PRECEDENCE;
    const [old, fresh] = [before, now].map(({ status, incarnation }) => `${status} ${incarnation}`);
    this.breaches.report(property, 'precedence-ignored', {
      sentence: `${id} considered ${member} ${old}, and now considers it ${fresh}`,
      values: { from: before.status, to: now.status },
      nodes: [id, member],
      facts: { before, now },
    });
  }

  private checkAccuracy(id: string, member: string, { incarnation }: MemberOpinion): void {
    if (this.view.node(member).status !== 'up') return;
    const why = this.accuracy.mistake(id, member);
    if (why === undefined) {
      this.excused++;
      return;
    }
    const { accuracy, allowed } = this.claims;
    this.mistakes++;
    if (this.mistakes <= allowed) return;
    const times = allowed === 0 ? '' : `, the ${ordinal(this.mistakes)} false positive`;
    this.breaches.report(accuracy.name, allowed === 0 ? 'false-positive' : 'too-many-false-positives', {
      sentence: `${id} declares ${member} dead (incarnation ${incarnation}) at ${instantText(this.view.now)}, although ${why}${times}`,
      values: { claim: why },
      nodes: [id, member],
      facts: { incarnation, mistakes: this.mistakes, allowed },
    });
  }
}

const RANK = { alive: 0, suspect: 1, dead: 2 } as const;

/**
 * Applies the precedence rules of §4.2: a higher incarnation wins, suspect overrides alive within one incarnation, and
 * dead overrides both in any incarnation.
 */
const overrides = (now: MemberOpinion, before: MemberOpinion): boolean =>
  now.incarnation > before.incarnation ||
  (now.status === 'dead' && before.status !== 'dead') ||
  (now.incarnation === before.incarnation && RANK[now.status] > RANK[before.status]);
