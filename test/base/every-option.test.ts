/**
 * Every public function rejects unknown options, and gives a clear error without arguments. Functions with options are
 * detected from their parameters, so a new one is tested automatically.
 */
import { describe, expect, test } from '@jest/globals';
import * as models from '../../models/index.ts';
import * as orrery from '../../sim/index.ts';

type Callable = (...args: unknown[]) => unknown;

/** The parameter names that denote an options object. */
const NAMES = /^(options|fields|bounds|fault)\b/;

/** These functions read an existing fault. */
const READERS_OF_FAULTS = ['faultText', 'targetsOf'];

/** These functions destructure data of a run or a state, which can have additional fields. */
const READERS_OF_DATA = [
  ...['latencyStart', 'livenessStart', 'nextAlertState', 'postEntry', 'replayOptionsOf', 'singleFaults'],
  ...[
    'advanceWatermark',
    'appliedIndex',
    'clientNodeOf',
    'coordinatorView',
    'decodeSamples',
    'dynamoEntries',
    'mayContain',
  ],
  ...['neverFired', 'objectiveText', 'participantView', 'replicaLogView', 'snowflakeId'],
  ...['sumOfBalances', 'upcasting', 'valueIn', 'windowResults', 'windowsAt', 'withPending'],
];

/** Valid required fields, because a missing field is reported before an unknown one. */
const LEGAL: Readonly<Record<string, object>> = {
  erlang: { k: 2, mean: 1 },
  exponential: { mean: 1 },
  logNormal: { median: 1, sigma: 1 },
  normal: { mean: 1, sd: 1 },
  pareto: { scale: 1, alpha: 2 },
  shifted: { by: 1, of: 1 },
};

/** Returns the parameters of a function from its source text. */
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

/** Returns the result or error of a call. A generator is advanced once, because it runs nothing before that. */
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
  test('rejects an unknown option by name', () => {
    const before = Array.from({ length: at }, () => undefined);
    const message = expect.stringMatching(/nonsense: got 1, expected /);
    expect(outcomeOf(callable, [...before, { ...LEGAL[name], nonsense: 1 }])).toMatchObject({
      name: 'ConfigError',
      message,
    });
  });

  // If an earlier argument is missing too, the error is about that argument.
  if (at > 0 && parameters[at]?.includes('=') === true) return;

  test('reports what is missing when it is called without arguments', () => {
    expect(outcomeOf(callable, [])).not.toBeInstanceOf(TypeError);
  });
});

test('a function that destructures a parameter reads data, not options', () => {
  const taking = functions.filter(({ parameters }) => parameters.some((parameter) => parameter.startsWith('{')));
  expect(taking.map(({ name }) => name).toSorted()).toEqual(READERS_OF_DATA.toSorted());
});
