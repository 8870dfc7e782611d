/**
 * Finds changes of single fields under which the checks of a failed design hold. Each change is screened on the failing
 * seed, and then confirmed under variations. The search yields batches of trials, so that its caller can run them in
 * parallel, and its result does not depend on how they are run.
 */
import { sum } from '../../sim/base/collections.ts';
import { ms } from '../../sim/index.ts';
import type { Change, ChangeResult, Price, Remedies, Remedy } from '../../sim/internal.ts';
import type { Design } from '../core/design.ts';
import { machinesOf } from '../machines.ts';
import { candidatesOf, validatorOf, type Candidate } from './candidates.ts';
import { hasSideEffects, holdsAll, type TrialMetrics, type Trial } from './trial-metrics.ts';
import { caveatsOf, fragileStanding, isLargerNumber, isSafeguard } from './limits.ts';
import { STANDING } from './standing.ts';
import { longestFaultOf, longRunOf, withFaultsVaried } from './variations.ts';

export interface Batch {
  readonly trials: readonly Trial[];
  readonly soFar: Remedies;
}

type Steps<T> = Generator<Batch, T, readonly (TrialMetrics | undefined)[]>;

const WANTED = 3;
/** The changes in one round. After `ENOUGH` changes, one remedy ends the search, and a round later a fragile one. */
const ROUND = 20;
const ENOUGH = 40;
const MOST = 120;
/** The other seeds on which a change must hold, and the most that are tried to find some on which the design fails. */
const SEEDS = 3;
const MAX_SEEDS = 9;
/** Each other seed also moves the faults by this much more, so that they meet other phases of the timers. */
const SHIFT = ms(137);
const STRETCH = 3;
const MAX_STRETCH = 16;

interface Screened {
  readonly candidate: Candidate;
  readonly metrics: TrialMetrics;
}

interface Found {
  readonly remedy: Remedy;
  /** A value of `STANDING`. */
  readonly standing: number;
  /** Orders the changes of one standing. */
  readonly penalty: number;
}

const byRank = (a: Omit<Found, 'remedy'>, b: Omit<Found, 'remedy'>): number =>
  a.standing - b.standing || a.penalty - b.penalty;

export const findRemedies = (design: Design, failed: Trial): Steps<Remedies> => new RemedySearch(design, failed).run();

class RemedySearch {
  readonly #design: Design;
  readonly #base: Trial;
  #before: TrialMetrics | undefined;
  /** The variations with other seeds. In the first `#failingSeeds`, the unchanged design fails. */
  #seeds: readonly Trial[] | undefined;
  #failingSeeds = 0;
  readonly #results = new Map<Candidate, ChangeResult>();
  readonly #confirmed: Found[] = [];
  /** The ideas of the confirmed changes, and the digests of their runs: two fields can have the same effect. */
  readonly #ideas = new Set<string>();
  /** The changes that fail only under milder or harsher faults, by their idea. */
  readonly #fragile = new Map<string, Found>();
  #runs = 0;

  constructor(design: Design, base: Trial) {
    this.#design = design;
    this.#base = base;
  }

  *run(): Steps<Remedies> {
    const [before] = yield* this.#measure([this.#base]);
    if (before === undefined || before.verdicts.every(({ status }) => status === 'held')) return this.#report();
    this.#before = before;
    const queue = [...candidatesOf(this.#design, this.#base.params, before)];
    const isValid = validatorOf(this.#design, this.#base.params);
    while (queue.length > 0 && !this.#isDone()) {
      const round: Candidate[] = [];
      while (queue.length > 0 && round.length < ROUND) {
        const next = queue.shift() as Candidate;
        if (!this.#isCovered(next) && isValid(next)) round.push(next);
      }
      for (const one of yield* this.#screen(round, before))
        if (this.#canBeShown(one.candidate) && !this.#isCovered(one.candidate) && !this.#ideas.has(one.metrics.digest))
          yield* this.#confirm(one, before);
    }
    return this.#report(this.#confirmed.length === 0 ? [...this.#fragile.values()] : this.#worthShowing());
  }

  /** Every safeguard has limits, but any other change that fails under other faults is a last resort. */
  #worthShowing(): readonly Found[] {
    const limited = [...this.#fragile].filter(([idea, one]) => one.standing < STANDING.slack && !this.#ideas.has(idea));
    return [...this.#confirmed, ...limited.map(([, one]) => one)];
  }

  #canBeShown({ standing }: Candidate): boolean {
    return this.#worthShowing().filter((one) => one.standing <= standing).length < WANTED;
  }

  #isDone(): boolean {
    const found = this.#worthShowing().length;
    const most = found > 0 ? ENOUGH : this.#fragile.size > 0 ? ENOUGH + ROUND : MOST;
    return found >= WANTED || this.#results.size >= most;
  }

  /** Returns whether the results so far make a candidate pointless. */
  #isCovered(candidate: Candidate): boolean {
    const { param, isOnTopic, standing, factor = 1 } = candidate;
    // A field for another kind of check usually only moves the failure in time, so it is a last resort.
    if (!isOnTopic && this.#confirmed.length > 0) return true;
    if (standing === STANDING.capacity && this.#confirmed.some(isDesignChange)) return true;
    const isLargerStep = ({ param: other, factor: step = 1 }: Candidate): boolean =>
      other === param && ((factor > 1 && step > factor) || (factor < 1 && step < factor));
    if ([...this.#results].some(([other, result]) => result === 'no effect' && isLargerStep(other))) return true;
    return this.#ideas.has(ideaOf(candidate));
  }

  *#measure(trials: readonly Trial[]): Steps<readonly (TrialMetrics | undefined)[]> {
    const metrics = yield { trials, soFar: this.#report() };
    this.#runs += trials.length;
    return metrics;
  }

  /** `size` is the length of the run, as a multiple of the original. */
  #with(trial: Trial, { param, value }: Change, size = 1): Trial {
    const maxEvents = Math.ceil(size * (5 * (this.#before?.events ?? 0) + 50_000));
    return { ...trial, params: { ...trial.params, [param]: value }, maxEvents };
  }

  /** Returns the candidates under which the checks hold on the failing seed, the best first. */
  *#screen(round: readonly Candidate[], before: TrialMetrics): Steps<readonly Screened[]> {
    const all = yield* this.#measure(round.map((one) => this.#with(this.#base, one)));
    const passed = round.flatMap((candidate, i) => {
      const metrics = all[i];
      const result = resultOf(metrics, before);
      this.#results.set(candidate, result);
      return metrics !== undefined && result === 'held' ? { candidate, metrics } : [];
    });
    return passed.toSorted(
      (a, b) =>
        Number(b.candidate.isOnTopic) - Number(a.candidate.isOnTopic) ||
        byRank(this.#rankOf(a, before), this.#rankOf(b, before)),
    );
  }

  /** Among changes of one standing, prefers few errors, low latency and cost, and then the most promising. */
  #rankOf({ candidate, metrics }: Screened, failed: TrialMetrics): Omit<Found, 'remedy'> {
    const before = this.#priceOf(failed);
    const after = this.#priceOf(metrics, candidate);
    const slowdown = (after.p99Us - before.p99Us) / (after.p99Us + before.p99Us + ms(20));
    const price = 10 * after.errorRate + 0.6 * slowdown + 2 * (after.cost / (before.cost || 1) - 1);
    return { standing: candidate.standing, penalty: price + 0.2 * candidate.priority };
  }

  /** A change that merely alters the random choices passes on a seed on which the design passes anyway. */
  *#otherSeeds(before: TrialMetrics): Steps<readonly Trial[]> {
    const failing: Trial[] = [];
    const passing: Trial[] = [];
    for (let first = 1; first <= MAX_SEEDS && failing.length < SEEDS; first += SEEDS) {
      const trials = Array.from({ length: SEEDS }, (_, i) => {
        const trial = { ...this.#base, seed: `remedy-${first + i}` };
        return withFaultsVaried(this.#design, trial, (first + i) * SHIFT);
      });
      for (const [i, metrics] of (yield* this.#measure(trials)).entries())
        if (metrics !== undefined) (holdsAll(metrics, before) ? passing : failing).push(trials[i] as Trial);
    }
    this.#failingSeeds = failing.length;
    return [...failing, ...passing].slice(0, SEEDS);
  }

  /** Returns whether the checks hold in all of these trials. */
  *#holdIn(trials: readonly Trial[], before: TrialMetrics): Steps<boolean> {
    if (trials.length === 0) return true;
    return (yield* this.#measure(trials)).every((one) => one !== undefined && holdsAll(one, before));
  }

  /** Returns the trial of a change under faults that are `factor` times as long and as slow, if there are such faults. */
  #stretched(change: Change, factor: number): readonly Trial[] {
    const trial = withFaultsVaried(this.#design, this.#base, 0, factor);
    return trial === this.#base ? [] : [this.#with(trial, change, Math.max(1, factor))];
  }

  /** Returns the factor for the faults at which a change fails. A larger number also meets faults that have grown as much. */
  *#breakingFactor(candidate: Candidate, before: TrialMetrics): Steps<number | undefined> {
    const growth = isLargerNumber(candidate) ? Math.min(MAX_STRETCH, Math.round(candidate.factor ?? 1)) : 1;
    for (const factor of new Set([STRETCH, Math.max(STRETCH, growth)]))
      if (!(yield* this.#holdIn(this.#stretched(candidate, factor), before))) return factor;
    return undefined;
  }

  *#confirm(screened: Screened, before: TrialMetrics): Steps<void> {
    const { candidate, metrics } = screened;
    const { param, value, kind, givesUp } = candidate;
    this.#results.set(candidate, 'not confirmed');
    this.#seeds ??= yield* this.#otherSeeds(before);
    const reseeded = this.#seeds.map((trial) => this.#with(trial, candidate));
    if (!(yield* this.#holdIn(reseeded, before))) return;
    const holdsIfMilder = yield* this.#holdIn(this.#stretched(candidate, 1 / STRETCH), before);
    if (!holdsIfMilder && !isSafeguard(candidate, before)) return;
    const long = longRunOf(this.#design, this.#with(this.#base, candidate, 2 * STRETCH));
    if (!(yield* this.#holdIn([long.trial], before))) return;
    const breakingFactor = yield* this.#breakingFactor(candidate, before);
    const faultUs = longestFaultOf(this.#design, this.#base);
    const limits = { holdsIfMilder, breakingFactor, faultUs, isReproduced: this.#failingSeeds > 0, long };
    const after = this.#priceOf(metrics, candidate);
    const remedy = { param, value, kind, givesUp, after, ...caveatsOf(candidate, limits) };
    const { standing, penalty } = this.#rankOf(screened, before);
    const idea = ideaOf(candidate);
    if (holdsIfMilder && breakingFactor === undefined) {
      this.#results.set(candidate, 'held');
      this.#confirmed.push({ remedy, standing, penalty });
      this.#ideas.add(idea).add(metrics.digest);
      return;
    }
    const fragile = {
      remedy,
      standing: fragileStanding(candidate, limits, before),
      // Of two numbers, the one that withstands more is better.
      penalty: penalty + Number(breakingFactor === STRETCH),
    };
    const rival = this.#fragile.get(idea);
    if (rival === undefined || byRank(fragile, rival) < 0) this.#fragile.set(idea, fragile);
  }

  #priceOf({ completed, errorRate: ofEnded, endedShare, p99Us, work }: TrialMetrics, change?: Change): Price {
    const machines = machinesOf(this.#design, change ? this.#with(this.#base, change).params : this.#base.params);
    const instances = sum(machines.map(({ nodes }) => nodes.length));
    // As in the summary of a run, it is a share of all requests.
    const errorRate = ofEnded * endedShare;
    return { completed, errorRate, p99Us, workDone: work.done, instances, cost: sum(machines.map(({ cost }) => cost)) };
  }

  #report(found: readonly Found[] = this.#confirmed): Remedies {
    const before = this.#before && this.#priceOf(this.#before);
    // More capacity hides most flaws at one load, so it is shown only if nothing else helps.
    const shown = found.filter(
      ({ standing }) => standing !== STANDING.capacity || !this.#confirmed.some(isDesignChange),
    );
    return {
      ...(before && { before }),
      remedies: shown
        .toSorted(byRank)
        .slice(0, WANTED)
        .map(({ remedy }) => remedy),
      tried: [...this.#results].map(([{ param, value }, result]) => ({ param, value, result })),
      runs: this.#runs,
    };
  }
}

/** Changes with the same idea are shown once: two values of a field, a store's field and the same call option, or two ways to enlarge a component. */
function ideaOf({ kind, decided: { address, field, decision } }: Candidate): string {
  if (kind === 'contract') return kind;
  return [
    address.to ?? address.part,
    ...(address.within ?? []),
    kind === 'capacity' ? kind : (decision.idea ?? field.name),
  ].join('.');
}

const isDesignChange = ({ standing }: Found): boolean => standing < STANDING.capacity;

function resultOf(after: TrialMetrics | undefined, before: TrialMetrics): ChangeResult {
  if (after?.digest === before.digest) return 'no effect';
  if (after === undefined || !holdsAll(after, before)) return 'failed';
  return hasSideEffects(after, before) ? 'side effects' : 'held';
}
