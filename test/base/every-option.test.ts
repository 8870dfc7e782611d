/**
 * No function of the doors overlooks an option that it does not know, or breaks where it is given none.
 *
 * Which functions take options is read from their parameters, so that a new one is held to it without being listed.
 */
import { describe, expect, test } from '@jest/globals';
import * as models from '../../models/index.ts';
import * as orrery from '../../sim/index.ts';

type Callable = (...args: unknown[]) => unknown;

/** What an object of options is called: everywhere, of distributions, of bounds of a parameter, of faults. */
const NAMES = /^(options|fields|bounds|fault)\b/;

/** They read a fault that others have made. */
const READERS_OF_FAULTS = ['faultText', 'targetsOf'];

/** They take apart data of a run or a state, which may well have more fields than they look at. */
const READERS_OF_DATA = [
  ...[
    'advanceWatermark',
    'awaitedFrom',
    'checkIdOf',
    'clientNodeOf',
    'coordinatorView',
    'decodeSamples',
    'dynamoEntries',
    'evaluated',
    'mayContain',
  ],
  ...[
    'neverFired',
    'objectiveText',
    'owedSince',
    'participantView',
    'post',
    'replicaLogView',
    'singleBlows',
    'snowflakeId',
  ],
  ...['sumOfBalances', 'upcasting', 'valueIn', 'variationOf', 'windowResults', 'windowsAt', 'withPending'],
];

/** Where a field is missing, that is said first. */
const LEGAL: Readonly<Record<string, object>> = {
  erlang: { k: 2, mean: 1 },
  exponential: { mean: 1 },
  logNormal: { median: 1, sigma: 1 },
  normal: { mean: 1, sd: 1 },
  pareto: { scale: 1, alpha: 2 },
  shifted: { by: 1, of: 1 },
};

/** The parameters of a function, as its source has them. */
function parametersOf(callable: Callable): readonly string[] {
  const source = String(callable);
  const found = [''];
  let depth = 0;
  for (const letter of source.slice(source.indexOf('('))) {
    if (')]}'.includes(letter)) depth--;
    if (depth === 0 && letter === ')') break;
    if (depth === 1 && letter === ',') found.push('');
    else if (depth > 0) found[found.length - 1] += letter;
    if ('([{'.includes(letter)) depth++;
  }
  return found.map((parameter) => parameter.trim());
}

const functions = Object.entries({ ...orrery, ...models })
  .filter((entry): entry is [string, Callable] => typeof entry[1] === 'function' && !/^class\b/.test(String(entry[1])))
  .map(([name, callable]) => ({ name, callable, parameters: parametersOf(callable) }));

const withOptions = functions
  .filter(({ name }) => !READERS_OF_FAULTS.includes(name))
  .map((one) => ({ ...one, at: one.parameters.findIndex((parameter) => NAMES.test(parameter)) }))
  .filter(({ at }) => at >= 0);

/** What comes of a call; a generator is asked for its first value, since it does nothing before. */
function outcomeOf(callable: Callable, args: readonly unknown[]): unknown {
  try {
    const made = callable(...args);
    return typeof made === 'object' && made !== null && Symbol.iterator in made
      ? [...(made as Iterable<unknown>)]
      : made;
  } catch (error) {
    return error;
  }
}

describe.each(withOptions)('$name', ({ name, callable, parameters, at }) => {
  test('refuses an option that it does not know by its name', () => {
    const before = Array.from({ length: at }, () => undefined);
    const message = expect.stringMatching(/nonsense: got 1, expected /);
    expect(outcomeOf(callable, [...before, { ...LEGAL[name], nonsense: 1 }])).toMatchObject({
      name: 'ConfigError',
      message,
    });
  });

  // Behind a scenario or a history that is missing too, options that may be left out are not what is missed.
  if (at > 0 && parameters[at]?.includes('=') === true) return;

  test('says what it misses when it is called without anything', () => {
    expect(outcomeOf(callable, [])).not.toBeInstanceOf(TypeError);
  });
});

test('a function that takes an object apart among its parameters reads data, not options', () => {
  const taking = functions.filter(({ parameters }) => parameters.some((parameter) => parameter.startsWith('{')));
  expect(taking.map(({ name }) => name).toSorted()).toEqual(READERS_OF_DATA);
});
