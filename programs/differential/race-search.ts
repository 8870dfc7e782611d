/** Chooses the pairs of requests to race: the same one twice, on other resources, by two users, and at a boundary. */
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import { OTHER_USER } from '../clients/exploration/visitor.ts';
import type { Task } from '../clients/sessions/task.ts';
import { placeholdersIn } from '../clients/sessions/template.ts';
import type { Batch } from './batch.ts';
import { alone, inTurn } from './interleave.ts';
import { isOk, type Execution } from './lab.ts';
import { NoVerdict, type Operation, type Script } from './plan.ts';
import { searchInterleavings } from './race-causes.ts';
import { RaceReferences } from './races.ts';
import { logTable, omitsOf, timestamp } from './rules.ts';
import {
  aimed,
  fills,
  halvesOf,
  needsFirst,
  oneMoreBefore,
  providersOf,
  scriptOf,
  sharingsOf,
  twiceWith,
  withFreshValues,
} from './scripts.ts';
import { numbersOf, withNewCodes, withNumber, type NumberField } from './values.ts';

/** Limits such as three holds or ten seats are found by repetition, and larger ones by larger amounts. */
const MAX_REPEATS = 24;
const MAX_DOUBLINGS = 24;
/** The number of versions of a request whose boundaries are looked for, and of amounts that a pair is tried with. */
const MAX_BOUNDED = 4;
const MAX_COMBINATIONS = 9;
const MAX_FIELDS = { own: 8, setup: 16 };
const FRESH_VALUE = /\{\{\s*(new\.|uuid|unique)/;
/** It only orders the numbers to try. */
const SUPPLY = /stock|qty|quantity|capacity|seats|limit|max|avail|balance/i;

const acceptsBoth = ({ exchanges }: Execution): boolean => exchanges.every(isOk);

const sameTwice = ({ setup, step, route }: Operation): Script => ({
  setup,
  a: step,
  b: 'same',
  routes: [route, route],
});

const secondOf = ({ a, b }: Script): SequenceStep => (typeof b === 'object' ? b : a);

const resourcesOf = (step: SequenceStep): string =>
  placeholdersIn(step)
    .filter((name) => !name.startsWith('new.'))
    .join();

/** Returns versions of a step in which one number is 1. */
const smallest = (step: SequenceStep): SequenceStep[] =>
  numbersOf(step)
    .filter(({ value }) => value > 1)
    .slice(0, 2)
    .map((field) => withNumber(step, field, 1));

export class RaceSearch {
  private readonly batch: Batch;
  /** For each operation, the request with an amount that succeeds once but not twice. */
  private readonly largest = new Map<string, SequenceStep | undefined>();

  constructor(batch: Batch) {
    this.batch = batch;
  }

  /** These few executions find most races, so every write gets them before any gets the others. */
  *same(x: Operation): Task {
    if ((yield* this.race(sameTwice(x), true)) === undefined)
      throw new NoVerdict('request-failed', 'it did not succeed again');
    for (const script of halvesOf(x)) yield* this.race(script, false);
  }

  /** A request that is rejected as a duplicate of itself reaches a limit only with other codes. */
  *twice(x: Operation): Task {
    const isOnce = yield* this.isBoundary(sameTwice(x));
    yield* this.raceVariants(x, isOnce ? [] : [sameTwice(x)]);
    const renewed = { ...x, step: withNewCodes(x.step) };
    if (isOnce && JSON.stringify(renewed) !== JSON.stringify(x)) yield* this.raceVariants(renewed, []);
  }

  /** `unlimited` are the scripts whose requests are known to succeed in turn. */
  private *raceVariants(x: Operation, unlimited: Script[]): Task {
    for (const script of this.variantsOf(x)) {
      const serial = yield* this.race(script, false);
      if (serial !== undefined && acceptsBoth(serial)) unlimited.push(script);
    }
    const kinds = Map.groupBy(unlimited, (script) => `${secondOf(script).user} ${resourcesOf(secondOf(script))}`);
    for (const alike of [...kinds.values()].slice(0, MAX_BOUNDED)) {
      // An idempotent request reaches no limit together with its own duplicate.
      const script = alike.find(({ b }) => b !== 'same') ?? (alike[0] as Script);
      for (const boundary of yield* this.boundariesOf(x, script)) yield* this.race(boundary, false);
    }
  }

  /** A lock on one resource can hide a race between two, as when two orders use one balance. */
  private variantsOf(x: Operation): Script[] {
    const { headers } = this.batch.lab.services[0]?.shared.settings ?? {};
    const hasFreshValues = FRESH_VALUE.test(JSON.stringify([x.step, headers]));
    const users = x.step.user === OTHER_USER ? [undefined] : [OTHER_USER, undefined];
    const scripts = sharingsOf(x).flatMap((shared) => users.map((user) => twiceWith(x, shared, user)));
    const isRepetition = ({ setup, a, b }: Script): boolean =>
      !hasFreshValues && setup.length === x.setup.length && (b as SequenceStep).user === a.user;
    return [...new Map(scripts.map((one) => [JSON.stringify(one), one])).values()].filter((one) => !isRepetition(one));
  }

  *pair(x: Operation, y: Operation): Task {
    if (fills(x, y)) yield* this.raceOneMore(x, y);
    const script = aimed(x, y);
    const serial = yield* this.race(script, false, true);
    if (serial === undefined || !acceptsBoth(serial) || needsFirst(script)) return;
    // Two routes may draw on one balance, or one may lower a limit that the other uses up.
    const xs = [x.step, yield* this.largestAmount(x), ...smallest(x.step)].filter((one) => one !== undefined);
    const ys = [y.step, yield* this.largestAmount(y), ...smallest(y.step)].filter((one) => one !== undefined);
    const scripts = xs.flatMap((a) => ys.map((b) => aimed({ ...x, step: a }, { ...y, step: b })));
    for (const one of scripts.slice(1, MAX_COMBINATIONS)) {
      const isEach =
        (yield* this.isBoundary(one)) && isOk((yield* alone(this.batch.lab, one.b as SequenceStep)).exchanges[0]);
      if (isEach) return void (yield* this.race(one, false));
    }
  }

  private *raceOneMore(x: Operation, y: Operation): Task {
    const { lab } = this.batch;
    const bookkeeping = omitsOf([logTable(lab.habits), timestamp(lab.habits)]);
    for (const script of oneMoreBefore(x, y)) {
      if (!(yield* lab.prepare(script))) return;
      const execution = yield* alone(lab, script.a);
      const facts = this.batch.comparison().factsOf(execution, bookkeeping);
      if (isOk(execution.exchanges[0]) && facts.length > 0) return void (yield* this.race(script, false, true));
    }
  }

  /** Returns the execution of `a` and then `b`, or undefined if the script does not work. */
  private *race(script: Script, triesAll: boolean, mustInteract = false): Task<Execution | undefined> {
    const { batch } = this;
    const { lab } = batch;
    if (!(yield* lab.prepare(script))) return undefined;
    const hasInstances = lab.hasInstances(script.a);
    let serial: Execution | undefined;
    // A lock in a program's memory fails only on two instances, and a variable there is shared only on one.
    for (const isSpread of hasInstances ? (triesAll ? [true, false] : [true]) : [false]) {
      const references = new RaceReferences(batch, script, isSpread);
      if (!(yield* references.collect())) return undefined;
      serial = references.serial[0];
      if (mustInteract && !references.interact) break;
      yield* references.collectJobOrders();
      if (yield* searchInterleavings(batch, references, triesAll && !isSpread)) break;
    }
    return serial;
  }

  /** Returns versions of a script in which each request succeeds alone, but the second fails after the first. */
  private *boundariesOf(x: Operation, script: Script): Task<Script[]> {
    const found: Script[] = [];
    const large = yield* this.largestAmount(x);
    if (large !== undefined) {
      const withAmounts = (step: SequenceStep): SequenceStep =>
        numbersOf(large).reduce((own, field) => withNumber(own, field, field.value), step);
      const scaled = {
        ...script,
        a: large,
        b: typeof script.b === 'object' ? withAmounts(script.b) : ('same' as const),
      };
      if (yield* this.isBoundary(scaled)) found.push(scaled);
    }
    const scarce = yield* this.scarce(x, script);
    const last = scarce === undefined ? yield* this.lastRepetition(x, script) : undefined;
    return [...found, ...[scarce, last].filter((one) => one !== undefined)];
  }

  private *isBoundary(script: Script): Task<boolean> {
    const { lab } = this.batch;
    if (!(yield* lab.prepare(script))) return false;
    const [first, second] = (yield* inTurn(lab, script)).exchanges;
    return isOk(first) && second !== undefined && !isOk(second);
  }

  /** Lowers a number in the preparation, such as a stock or a capacity, to what one request needs. */
  private *scarce(x: Operation, script: Script): Task<Script | undefined> {
    const needs = [...new Set([1, ...numbersOf(x.step).map(({ value }) => value)])].slice(0, 2);
    // Numbers named like a supply come first, then those of the resources that the request names, and then the latest.
    const providers = providersOf(x);
    const rankOf = (step: SequenceStep, { path }: NumberField): number =>
      2 * Number(SUPPLY.test(path.at(-1) ?? '')) + Number(providers.includes(step));
    const fields = x.setup
      .flatMap((step, at) => numbersOf(step).map((field) => ({ step, at, field, rank: rankOf(step, field) })))
      .filter(({ field }) => field.value > 1)
      .sort((a, b) => a.rank - b.rank);
    for (const { step, at, field } of this.batch.limited(
      fields.reverse(),
      MAX_FIELDS.setup,
      x.route,
      'possible limits',
    ))
      for (const need of needs.filter((one) => one < field.value)) {
        const lowered = { ...script, setup: script.setup.with(at, withNumber(step, field, need)) };
        if (yield* this.isBoundary(lowered)) return lowered;
      }
    return undefined;
  }

  /**
   * Repeats the request until it is rejected, and makes all but the last success part of the preparation. If the two
   * requests of the script have resources of their own, so has each repetition.
   */
  private *lastRepetition(x: Operation, script: Script): Task<Script | undefined> {
    const { lab } = this.batch;
    const isOneUser = typeof script.b !== 'object' || script.b.user === script.a.user;
    const own = isOneUser ? script.setup.slice(x.setup.length) : [];
    const { capture: _, ...step } = own.length > 0 ? (script.b as SequenceStep) : script.a;
    const rounds = Array.from({ length: MAX_REPEATS }, (_one, n) => withFreshValues([...own, step], x.setup, n + 2));
    const isIdempotent = /^(PUT|DELETE) /.test(step.request) && own.length === 0 && !FRESH_VALUE.test(step.request);
    if (isIdempotent) return undefined;
    const count = yield* this.successesOf(script, rounds);
    const last = yield* this.afterRounds(x, script, rounds, count);
    if (last !== undefined || isOneUser || count === Infinity) return last;
    // One user's balance or quota may end before the stock that all users share.
    const crowd = rounds.map((_one, n) => {
      const { setup, b } = twiceWith(x, providersOf(x), `${OTHER_USER}${n + 2}`);
      return withFreshValues([...setup.slice(x.setup.length), b as SequenceStep], x.setup, n + 2);
    });
    const served = yield* this.successesOf(script, crowd);
    // The next restore removes these users.
    lab.logOut();
    return yield* this.afterRounds(x, script, crowd, served);
  }

  /** Returns the number of rounds before the first rejection, or Infinity. */
  private *successesOf(script: Script, rounds: readonly SequenceStep[][]): Task<number> {
    const { lab } = this.batch;
    if (!(yield* lab.prepare(script))) return Infinity;
    const { count } = yield* lab.execute(function* () {
      for (const [n, round] of rounds.entries())
        for (const one of round) if (!isOk(yield* lab.send(one, 0, true))) return { exchanges: [], count: n };
      return { exchanges: [], count: Infinity };
    }, lab.quietAfter(script.a));
    return count;
  }

  /** Returns the script after all but the last of `count` successful rounds, if that makes it a boundary. */
  private *afterRounds(
    { setup }: Operation,
    script: Script,
    rounds: readonly SequenceStep[][],
    count: number,
  ): Task<Script | undefined> {
    if (count < 2 || count === Infinity) return undefined;
    const last = {
      ...script,
      setup: [...setup, ...rounds.slice(0, count - 1).flat(), ...script.setup.slice(setup.length)],
    };
    return (yield* this.isBoundary(last)) ? last : undefined;
  }

  private *largestAmount(x: Operation): Task<SequenceStep | undefined> {
    const key = JSON.stringify(x);
    if (this.largest.has(key)) return this.largest.get(key);
    let found: SequenceStep | undefined;
    for (const field of this.batch.limited(numbersOf(x.step), MAX_FIELDS.own, x.route, 'amounts')) {
      const step = yield* this.doubled(x, field);
      if (step === undefined || !(yield* this.isBoundary(twiceWith({ ...x, step }, x.setup)))) continue;
      found = step;
      break;
    }
    this.largest.set(key, found);
    return found;
  }

  /** Returns the request with the last doubling of a number that succeeds. Two such amounts exceed what is available. */
  private *doubled(x: Operation, field: NumberField): Task<SequenceStep | undefined> {
    const { lab } = this.batch;
    const after = (doublings: number): SequenceStep =>
      withNumber(x.step, field, Math.max(field.value, 1) * 2 ** doublings);
    if (!(yield* lab.prepare(scriptOf(x)))) return undefined;
    let low = 0;
    for (let high = MAX_DOUBLINGS + 1, middle = 1; high - low > 1; middle = (low + high) >> 1)
      if (isOk((yield* alone(lab, after(middle))).exchanges[0])) low = middle;
      else high = middle;
    return low === 0 || low === MAX_DOUBLINGS ? undefined : after(low);
  }
}
