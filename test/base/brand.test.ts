import { describe, expect, test } from '@jest/globals';
import * as here from '../../sim/index.ts';
import { AssertionError } from '../../sim/base/assert.ts';
import { guarded } from '../../sim/base/guarded.ts';
import { secondCopy } from '../support/second-copy.ts';

const there = await secondCopy();

const thrownBy = (act: () => unknown): unknown => {
  try {
    act();
  } catch (error) {
    return error;
  }
  return undefined;
};

const madeThere = {
  CallError: there.reject('busy'),
  ConfigError: thrownBy(() => there.parseDuration('soon', 'think')),
  SimulationError: new there.SimulationError('exception', 'it broke'),
};

describe('with the engine loaded twice', () => {
  test.each(['CallError', 'ConfigError', 'SimulationError'] as const)(
    '%s from the other copy is an instance of that class only',
    (name) => {
      expect(there[name]).not.toBe(here[name]);
      const recognised = (['CallError', 'ConfigError', 'SimulationError'] as const).filter(
        (type) => madeThere[name] instanceof here[type],
      );
      expect(recognised).toEqual([name]);
    },
  );

  test('an AssertionError from the other copy is recognised', () => {
    expect(thrownBy(() => there.assert(false, 'broken'))).toBeInstanceOf(AssertionError);
  });

  test('a ConfigError from the other copy is rethrown unchanged', () => {
    const error = madeThere.ConfigError;
    expect(
      thrownBy(() =>
        guarded('build', () => {
          throw error;
        }),
      ),
    ).toBe(error);
  });

  test('a histogram merges a histogram from the other copy', () => {
    const ours = new here.Histogram();
    const theirs = new there.Histogram();
    ours.record(5);
    theirs.record(70_000, 2);
    ours.merge(theirs);
    expect(ours.summary()).toMatchObject({ count: 3, min: 5, max: 70_000 });
  });
});

describe('a subclass of a shared error class', () => {
  class Refusal extends here.ConfigError {}

  test('matches its own instances and not those of its base class', () => {
    const own = new Refusal('a', 1, '2');
    const base = new here.ConfigError('a', 1, '2');
    expect([own instanceof Refusal, own instanceof here.ConfigError, own instanceof there.ConfigError]).toEqual([
      true,
      true,
      true,
    ]);
    expect([base instanceof Refusal, madeThere.ConfigError instanceof Refusal]).toEqual([false, false]);
  });
});

test('a plain object that resembles a CallError is not one', () => {
  for (const value of [{ ...here.reject('busy') }, 'busy', null, undefined, Object.create(null)])
    expect(value instanceof here.CallError).toBe(false);
});
