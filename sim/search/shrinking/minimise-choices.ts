/**
 * The shrinking step of an exercise. It removes calls, then the waits, failures and cancellations of what is left, and then makes
 * the remaining times small and round.
 */
import { partitionPoint } from '../../base/binary-search.ts';
import type { Choice, Choices, ExerciseRecord } from '../../trace/exercise-record.ts';
import { removeChunks } from './messages.ts';
import type { ShrinkState } from './shrink-state.ts';

const ROUNDS = 4;
const FEW_CALLS = 5;
const MANY_CALLS = 16;

const isCall = (choice: Choice | undefined): boolean => choice?.['action'] !== undefined;

/** `failing` is the record of the run that has the failure. */
export function shrinkChoices(m: ShrinkState, failing: ExerciseRecord): void {
  const { onStep } = m;
  m.onStep = undefined;
  new ChoiceShrinker(m, failing).run(failing.calmChoices);
  m.onStep = onStep;
}

class ChoiceShrinker {
  private readonly m: ShrinkState;
  /** The choices that the best run has used. */
  private choices: Choices;
  private aliases: ExerciseRecord['aliases'];

  constructor(m: ShrinkState, { choices, aliases }: ExerciseRecord) {
    this.m = m;
    this.choices = choices;
    this.aliases = aliases;
  }

  run(calm: Choices): void {
    // A shortened run does not test recovery. If the calls of that test have caused the failure, they join the workload.
    if (!this.accept(this.choices) && !this.accept({ ...calm, ...this.choices })) return;
    this.makeBurst();
    for (let round = 0, calls = Infinity; round < ROUNDS && this.names(true).length < calls; round++) {
      this.removeFields(['after', 'gap']);
      this.remove(() => this.names(true), withoutChoices);
      calls = this.names(true).length;
      this.remove(() => this.names(false), withoutChoices);
      this.remove(() => fieldsOf(this.choices), withoutFields);
      this.remove(() => this.names(true), withoutChoices);
      this.removeByAlias();
      this.removeWithUses();
      this.removeNeighbours();
      this.lowerNumbers();
    }
    if (!this.accept(withFirstIds(this.choices))) this.accept(this.choices);
  }

  /** A large limit needs many calls, which are too many to simplify one by one. Often, a plain burst exceeds it too. */
  private makeBurst(): void {
    const calls = this.names(true).map((name) => [name, { action: String(this.choices[name]?.['action']) }]);
    const uses = this.names(false)
      .flatMap((name) => Array.from({ length: numberOf(name) }, (_, i) => `${stemOf(name)} #${i + 1}`))
      .map((name) => [name, { wait: 1 }]);
    const fails = (count: number): boolean => this.accept(Object.fromEntries([...calls.slice(0, count), ...uses]));
    if (calls.length <= MANY_CALLS || !fails(calls.length)) return;
    const counts = calls.map((_, count) => count);
    partitionPoint(counts, (count) => !fails(count));
  }

  private names(ofCalls: boolean): readonly string[] {
    return Object.keys(this.choices).filter((name) => isCall(this.choices[name]) === ofCalls);
  }

  private accept(choices: Choices): boolean {
    const { m } = this;
    if (!m.accept('operations', { ...m.trial, limited: { choices } })) return false;
    const { limited, exercise } = m.oracle.lastFailure ?? {};
    const record = limited?.choices === choices ? exercise : undefined;
    this.choices = record?.choices ?? choices;
    this.aliases = record?.aliases ?? this.aliases;
    return true;
  }

  private remove<T>(items: () => readonly T[], without: (choices: Choices, some: readonly T[]) => Choices): void {
    const tryRange = (start: number, end: number): void => {
      const some = items().slice(start, end);
      if (some.length > 0) this.accept(without(this.choices, some));
    };
    removeChunks(() => items().length, tryRange);
  }

  /** A call that has its own time does not move when another is removed. */
  private removeFields(names: readonly string[]): void {
    const fields = fieldsOf(this.choices).filter(([, field]) => names.includes(field));
    if (fields.length > 0) this.accept(withoutFields(this.choices, fields));
  }

  /** The name of a use has its arguments, which can depend on a key or an earlier call. Under its alias, it keeps its choice. */
  private removeByAlias(): void {
    const aliased = (choices: Choices): Choices =>
      Object.fromEntries(Object.entries(choices).map(([name, choice]) => [this.aliases[name] ?? name, choice]));
    if (!this.names(false).some((name) => Object.hasOwn(this.aliases, name))) return;
    this.remove(
      () => this.names(true),
      (choices, some) => withoutChoices(aliased(choices), some),
    );
    this.remove(
      () => fieldsOf(this.choices).filter(([, field]) => field === 'key'),
      (choices, some) => withoutFields(aliased(choices), some),
    );
  }

  /** Some choices count the uses of fakes. Removing a call that causes one must lower those counts too. */
  private removeWithUses(): void {
    for (const call of this.names(true).toReversed()) {
      if (!Object.hasOwn(this.choices, call)) continue;
      const rest = withoutChoices(this.choices, [call]);
      const stems = [...new Set(Object.keys(rest).flatMap((name) => (numberOf(name) > 1 ? stemOf(name) : [])))];
      const renumberings = [stems, ...stems.map((stem) => [stem])].map((some) => renumbered(rest, some));
      [...renumberings, withFewerEnds(rest), withFewerEnds(renumbered(rest, stems))].some((one) => this.accept(one));
    }
  }

  /** Calls that take turns, as in round robin, can only go together. */
  private removeNeighbours(): void {
    for (const size of [2, 3])
      for (let end = this.names(true).length; end >= size && this.names(true).length > FEW_CALLS; end--) {
        const some = this.names(true).slice(end - size, end);
        if (some.length === size) this.accept(withoutChoices(this.choices, some));
      }
  }

  private lowerNumbers(): void {
    this.accept(withRankedMicrotasks(this.choices));
    const starts = Object.values(this.choices).flatMap((choice) => (isCall(choice) ? Number(choice['at'] ?? 0) : []));
    if (Math.min(...starts) > 0) this.accept(shifted(this.choices, Math.min(...starts)));
    for (const [name, field] of fieldsOf(this.choices)) {
      const value = this.choices[name]?.[field];
      if (typeof value !== 'number') continue;
      simplerThan(value).some((next) =>
        this.accept({ ...this.choices, [name]: { ...this.choices[name], [field]: next } }),
      );
    }
  }
}

type Field = readonly [choice: string, field: string];

const fieldsOf = (choices: Choices): Field[] =>
  Object.entries(choices).flatMap(([name, choice]) =>
    Object.keys(choice).flatMap((field): Field[] => (field === 'action' ? [] : [[name, field]])),
  );

const withoutChoices = (choices: Choices, names: readonly string[]): Choices =>
  Object.fromEntries(Object.entries(choices).filter(([name]) => !names.includes(name)));

function withoutFields(choices: Choices, fields: readonly Field[]): Choices {
  const left = { ...choices };
  for (const [name, field] of fields) {
    const { [field]: _, ...rest } = left[name] ?? {};
    left[name] = rest;
  }
  return left;
}

const numberOf = (name: string): number => Number(/ #(\d+)$/.exec(name)?.[1] ?? 0);
const stemOf = (name: string): string => name.replace(/ #\d+$/, '');

/** Drops the first use of each of these fakes. */
const renumbered = (choices: Choices, stems: readonly string[]): Choices =>
  Object.fromEntries(
    Object.entries(choices).map(([name, choice]) => [
      stems.includes(stemOf(name)) ? `${stemOf(name)} #${numberOf(name) - 1}` : name,
      choice,
    ]),
  );

const withFewerEnds = (choices: Choices): Choices =>
  Object.fromEntries(
    Object.entries(choices).map(([name, choice]) => [
      name,
      Number(choice['ends']) > 1 ? { ...choice, ends: Number(choice['ends']) - 1 } : choice,
    ]),
  );

/** Numbers the calls from 1, in the order of their start. Names and fields refer to a call by its id. */
function withFirstIds(choices: Choices): Choices {
  const calls = Object.entries(choices).filter(([, choice]) => isCall(choice));
  const ids = new Map(calls.map(([name], i) => [name.replace(/^\D+/, ''), String(i + 1)]));
  const renamed = (text: string): string =>
    text.replaceAll(/(?<=^call |\(|, )\d+(?=$|\)|,)/g, (id) => ids.get(id) ?? id);
  return Object.fromEntries(
    Object.entries(choices).map(([name, choice]) => [
      renamed(name),
      'after' in choice ? { ...choice, after: renamed(String(choice['after'])) } : choice,
    ]),
  );
}

/** The microtasks before calls add up over a caller's gaps, but often only their order matters. */
function withRankedMicrotasks(choices: Choices): Choices {
  const counts = [...new Set(Object.values(choices).map((choice) => Number(choice['microtasks'] ?? 0)))].sort(
    (a, b) => a - b,
  );
  return Object.fromEntries(
    Object.entries(choices).map(([name, { microtasks = 0, ...rest }]) => {
      const rank = counts.indexOf(Number(microtasks));
      return [name, rank === 0 ? rest : { ...rest, microtasks: rank }];
    }),
  );
}

const shifted = (choices: Choices, by: number): Choices =>
  Object.fromEntries(
    Object.entries(choices).map(([name, choice]) => [
      name,
      'at' in choice ? { ...choice, at: Math.max(0, Number(choice['at']) - by) } : choice,
    ]),
  );

/** Returns 1, and then the number without its last digits. All have its sign, which tells milliseconds from microtasks. */
function simplerThan(value: number): number[] {
  const digits = String(Math.abs(value));
  const rounded = [1, 2].map((kept) => Number(digits.slice(0, kept).padEnd(digits.length, '0')));
  return [...new Set([1, ...rounded])].filter((one) => one < Math.abs(value)).map((one) => one * Math.sign(value));
}
