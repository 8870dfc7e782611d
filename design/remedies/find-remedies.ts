/**
 * Finds changes of single fields under which the checks of a failed design hold. Each change is screened on the failing
 * seed, and then confirmed under variations. The search yields batches of trials, so that its caller can run them in
 * parallel, and its result does not depend on how they are run.
 */
import { sum } from '../../sim/base/collections.ts';
import { durationText, ms } from '../../sim/index.ts';
import type { Change, ChangeResult, Price, Remedies, Remedy } from '../../sim/internal.ts';
import type { Design } from '../core/design.ts';
import { machinesOf } from '../machines.ts';
import { candidatesOf, validatorOf, type Candidate } from './candidates.ts';
import { hasSideEffects, holdsAll, type Figures, type Trial } from './figures.ts';
import { longRunOf, withFaultsVaried } from './variations.ts';

export interface Batch {
  readonly trials: readonly Trial[];
  readonly soFar: Remedies;
}

type Steps<T> = Generator<Batch, T, readonly (Figures | undefined)[]>;

/** The kinds of changes, from the most to the least trustworthy. */
const CHANGE_KINDS: readonly Change['kind'][] = ['policy', 'tuned', 'capacity', 'contract'];
const WANTED = 3;
/** The changes in one round. After `ENOUGH` changes, one remedy ends the search. */
const ROUND = 20;
const ENOUGH = 40;
const MOST = 120;
/** The other seeds on which a change must hold, and the most that are tried to find some on which the design fails. */
const SEEDS = 3;
const MOST_SEEDS = 9;
/** Each other seed also moves the faults by this much more, so that they meet other phases of the timers. */
const SHIFT = ms(137);
const STRETCH = 3;

interface Screened {
  readonly candidate: Candidate;
  readonly figures: Figures;
}

export const findRemedies = (design: Design, failed: Trial): Steps<Remedies> => new RemedySearch(design, failed).run();

class RemedySearch {
  readonly #design: Design;
  readonly #base: Trial;
  #before: Figures | undefined;
  /** The variations with other seeds. In the first `#failingSeeds`, the unchanged design fails. */
  #seeds: readonly Trial[] | undefined;
  #failingSeeds = 0;
  readonly #results = new Map<Candidate, ChangeResult>();
  readonly #confirmed: Remedy[] = [];
  /** The ideas of the confirmed changes, and the digests of their runs: two fields can have the same effect. */
  readonly #ideas = new Set<string>();
  /** The changes that fail only under longer faults. They are shown if there is nothing better. */
  readonly #fragile: Remedy[] = [];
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
        if (this.#confirmed.length < WANTED && !this.#isCovered(one.candidate) && !this.#ideas.has(one.figures.digest))
          yield* this.#confirm(one, before);
    }
    return this.#report(this.#confirmed.length === 0 ? this.#fragile.slice(0, WANTED) : this.#confirmed);
  }

  #isDone(): boolean {
    const found = this.#confirmed.length;
    return found >= WANTED || this.#results.size >= (found > 0 ? ENOUGH : MOST);
  }

  /** Returns whether the results so far make a candidate pointless. */
  #isCovered(candidate: Candidate): boolean {
    const { param, isOnTopic, factor = 1 } = candidate;
    // A field for another kind of check usually only moves the failure in time, so it is a last resort.
    if (!isOnTopic && this.#confirmed.length > 0) return true;
    if (candidate.kind === 'capacity' && this.#confirmed.some(isDesignChange)) return true;
    const isLargerStep = ({ param: other, factor: step = 1 }: Candidate): boolean =>
      other === param && ((factor > 1 && step > factor) || (factor < 1 && step < factor));
    if ([...this.#results].some(([other, result]) => result === 'no effect' && isLargerStep(other))) return true;
    return this.#ideas.has(ideaOf(candidate));
  }

  *#measure(trials: readonly Trial[]): Steps<readonly (Figures | undefined)[]> {
    const figures = yield { trials, soFar: this.#report() };
    this.#runs += trials.length;
    return figures;
  }

  /** `size` is the length of the run, as a multiple of the original. */
  #with(trial: Trial, { param, value }: Change, size = 1): Trial {
    const maxEvents = Math.ceil(size * (5 * (this.#before?.events ?? 0) + 50_000));
    return { ...trial, params: { ...trial.params, [param]: value }, maxEvents };
  }

  /** Returns the candidates under which the checks hold on the failing seed, the best first. */
  *#screen(round: readonly Candidate[], before: Figures): Steps<readonly Screened[]> {
    const all = yield* this.#measure(round.map((one) => this.#with(this.#base, one)));
    const passed = round.flatMap((candidate, i) => {
      const figures = all[i];
      const result = resultOf(figures, before);
      this.#results.set(candidate, result);
      return figures !== undefined && result === 'held' ? { candidate, figures } : [];
    });
    const original = this.#priceOf(before);
    const rankOf = ({ candidate, figures }: Screened): number =>
      rank(candidate, this.#priceOf(figures, candidate), original);
    return passed.toSorted(
      (a, b) => Number(b.candidate.isOnTopic) - Number(a.candidate.isOnTopic) || rankOf(a) - rankOf(b),
    );
  }

  /** A change that merely alters the random choices passes on a seed on which the design passes anyway. */
  *#otherSeeds(before: Figures): Steps<readonly Trial[]> {
    const failing: Trial[] = [];
    const passing: Trial[] = [];
    for (let first = 1; first <= MOST_SEEDS && failing.length < SEEDS; first += SEEDS) {
      const trials = Array.from({ length: SEEDS }, (_, i) => {
        const trial = { ...this.#base, seed: `remedy-${first + i}` };
        return withFaultsVaried(this.#design, trial, (first + i) * SHIFT);
      });
      for (const [i, figures] of (yield* this.#measure(trials)).entries())
        if (figures !== undefined) (holdsAll(figures, before) ? passing : failing).push(trials[i] as Trial);
    }
    this.#failingSeeds = failing.length;
    return [...failing, ...passing].slice(0, SEEDS);
  }

  *#confirm({ candidate, figures }: Screened, before: Figures): Steps<void> {
    const design = this.#design;
    const base = this.#base;
    const holds = (one: Figures | undefined): boolean => one !== undefined && holdsAll(one, before);
    const stretched = (factor: number): readonly Trial[] =>
      [withFaultsVaried(design, base, 0, factor)]
        .filter((trial) => trial !== base)
        .map((trial) => this.#with(trial, candidate, Math.max(1, factor)));
    this.#results.set(candidate, 'not confirmed');
    this.#seeds ??= yield* this.#otherSeeds(before);
    const brief = [...this.#seeds.map((trial) => this.#with(trial, candidate)), ...stretched(1 / STRETCH)];
    if (!(yield* this.#measure(brief)).every(holds)) return;
    const long = longRunOf(design, this.#with(base, candidate, 2 * STRETCH));
    const [lasting, ...harsher] = yield* this.#measure([long.trial, ...stretched(STRETCH)]);
    if (!holds(lasting)) return;
    const isRobust = harsher.every(holds);
    const caveats = [
      ...(isRobust ? [] : [`The checks fail if the faults are ${STRETCH} times as long or as slow.`]),
      ...(this.#failingSeeds > 0 ? [] : ['The unchanged design failed on no other seed, so this may be chance.']),
      ...(long.slowerTimer === undefined
        ? []
        : [`The longest run, of ${durationText(long.durationUs)}, did not outlast \`${long.slowerTimer}\`.`]),
    ];
    const { param, value, kind, givesUp } = candidate;
    const remedy = { param, value, kind, givesUp, after: this.#priceOf(figures, candidate), caveats };
    if (isRobust) {
      this.#results.set(candidate, 'held');
      this.#confirmed.push(remedy);
      this.#ideas.add(ideaOf(candidate)).add(figures.digest);
    } else if (!this.#fragile.some((other) => other.param === param)) this.#fragile.push(remedy);
  }

  #priceOf({ completed, errorRate, p99Us, work }: Figures, change?: Change): Price {
    const machines = machinesOf(this.#design, change ? this.#with(this.#base, change).params : this.#base.params);
    const instances = sum(machines.map(({ nodes }) => nodes.length));
    return { completed, errorRate, p99Us, workDone: work.done, instances, cost: sum(machines.map(({ cost }) => cost)) };
  }

  #report(remedies: readonly Remedy[] = this.#confirmed): Remedies {
    const before = this.#before && this.#priceOf(this.#before);
    // More capacity hides most flaws at one load, so it is shown only if nothing else helps.
    const shown = remedies.filter(({ kind }) => kind !== 'capacity' || !remedies.some(isDesignChange));
    return {
      ...(before && { before }),
      remedies: before ? shown.toSorted((a, b) => rank(a, a.after, before) - rank(b, b.after, before)) : [],
      tried: [...this.#results].map(([{ param, value }, result]) => ({ param, value, result })),
      runs: this.#runs,
    };
  }
}

/** Changes with the same idea are shown once: two values of a field, a store's field and the same call option, or two ways to enlarge a component. */
function ideaOf({ kind, decided: { address, field } }: Candidate): string {
  if (kind === 'contract') return kind;
  return [address.to ?? address.part, ...(address.within ?? []), kind === 'capacity' ? kind : field.name].join('.');
}

const isDesignChange = ({ kind }: Change): boolean => kind === 'policy' || kind === 'tuned';

function resultOf(after: Figures | undefined, before: Figures): ChangeResult {
  if (after?.digest === before.digest) return 'no effect';
  if (after === undefined || !holdsAll(after, before)) return 'failed';
  return hasSideEffects(after, before) ? 'side effects' : 'held';
}

/** Orders changes by their kind, and those of one kind by their errors, latency and cost. */
function rank({ kind }: Change, after: Price, before: Price): number {
  const slowdown = (after.p99Us - before.p99Us) / (after.p99Us + before.p99Us + ms(20));
  const price = 10 * after.errorRate + 0.6 * slowdown + 2 * (after.cost / (before.cost || 1) - 1);
  return 100 * CHANGE_KINDS.indexOf(kind) + Math.min(50, price);
}
