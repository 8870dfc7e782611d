/** Finds the callers that choose an instance of their callee at random, and not by round robin. */
import type { Micros } from '../../sim/index.ts';
import { countOf, sumOf } from '../base/collections.ts';
import type { Request } from '../traces/request.ts';
import type { Component, Topology } from './components.ts';
import type { Layout } from './layout.ts';

export interface Routing {
  /** The caller is undefined for clients. */
  readonly isRandom: (caller: Component | undefined, callee: Component) => boolean;
  readonly notes: readonly string[];
}

/** The instance that the first attempt of a call went to. */
interface Choice {
  readonly caller: Component | undefined;
  readonly callerInstance: string;
  readonly at: Micros;
  readonly instance: string;
}

/** Random choices must be expected to repeat an instance this often. The tolerance is then three standard deviations. */
const MIN_REPEATS = 100;
const REPEAT_TOLERANCE = 0.3;
/** The number of calls per instance in a window. */
const WINDOW = 20;
/** The variance of the calls per instance and window, as a fraction of that of random choices. */
const MIN_VARIANCE = 0.25;

/** `sampling` is the fraction of the traces that the recording has. A sample of a round robin looks random. */
export function routingOf(topology: Topology, layout: Layout, sampling: number): Routing {
  const spread = [...choicesOf(topology)].filter(
    ([callee, choices]) => layout.components.get(callee)?.type === 'server' && byInstance(choices).size > 1,
  );
  if (sampling < 1) {
    const note = 'A sample does not show how callers choose an instance, so all calls use `routing: round robin`.';
    return { isRandom: () => false, notes: spread.length > 0 ? [note] : [] };
  }
  const randomCallers = new Map(
    spread.map(([callee, choices]) => {
      const callers = isUneven(choices) ? [...Map.groupBy(choices, ({ caller }) => caller)] : [];
      return [callee, callers.filter(([, own]) => repeatsByChance(own) && isUneven(own)).map(([caller]) => caller)];
    }),
  );
  return { isRandom: (caller, callee) => randomCallers.get(callee)?.includes(caller) === true, notes: [] };
}

/** Returns the choices for each callee, in order of time. */
function choicesOf({ entries, components, operationOf }: Topology): ReadonlyMap<Component, readonly Choice[]> {
  const choices = new Map<Component, Choice[]>();
  const add = (caller: Component | undefined, callerInstance: string, at: Micros, callee: Request): void => {
    if (callee.isLost) return;
    choices.getOrInsert(operationOf(callee).component, []).push({
      caller,
      callerInstance,
      at,
      instance: callee.instance,
    });
  };
  for (const { request, call } of entries) {
    const first = call?.attempts[0];
    add(undefined, '', first?.start ?? request.start, first?.callee ?? request);
  }
  for (const caller of components)
    for (const { instance, calls } of caller.operations.flatMap(({ requests }) => requests))
      for (const { attempts } of calls) add(caller, instance, attempts[0].start, attempts[0].callee);
  for (const list of choices.values()) list.sort((a, b) => a.at - b.at);
  return choices;
}

const byInstance = (choices: readonly Choice[]): ReadonlyMap<string, readonly Choice[]> =>
  Map.groupBy(choices, ({ instance }) => instance);

/** Returns the probability that two independent choices are the same, which is 1/n for n equal instances. */
const repeatChance = (choices: readonly Choice[]): number =>
  sumOf([...byInstance(choices).values()], ({ length }) => (length / choices.length) ** 2);

/** Round robin almost never repeats an instance, and a caller that keeps its connection almost always does. */
function repeatsByChance(choices: readonly Choice[]): boolean {
  const sequences = [...Map.groupBy(choices, ({ callerInstance }) => callerInstance).values()];
  const repeats = sumOf(sequences, (own) => countOf([...own.keys()], (i) => own[i]?.instance === own[i - 1]?.instance));
  const expected = (choices.length - sequences.length) * repeatChance(choices);
  return expected >= MIN_REPEATS && Math.abs(repeats - expected) <= REPEAT_TOLERANCE * expected;
}

/**
 * Round robins also repeat instances if several are interleaved, if callers share one in a proxy, or if clocks differ.
 * Unlike random choices, they still give each instance almost the same number of calls in any window.
 */
function isUneven(choices: readonly Choice[]): boolean {
  const instances = byInstance(choices).size;
  const size = WINDOW * instances;
  let variance = 0;
  let expected = 0;
  for (let end = size; end <= choices.length; end += size) {
    variance += repeatChance(choices.slice(end - size, end)) - 1 / instances;
    expected += (1 - 1 / instances) / size;
  }
  return expected > 0 && variance > MIN_VARIANCE * expected;
}
