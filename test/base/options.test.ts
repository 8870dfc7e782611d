/** Option validation: unknown fields and required fields. */
import { expect, test } from '@jest/globals';
import { checkOptions, noAcknowledgedWriteLost, type OptionFields } from '../../sim/index.ts';
import { kvStore } from '../../models/index.ts';

interface TeaOptions {
  readonly leaves: readonly string[];
  readonly pour: () => void;
  readonly pot: string;
  readonly milk?: boolean;
}

const TEA: OptionFields<TeaOptions> = {
  leaves: 'a list of leaves',
  pour: 'a function that pours',
  pot: 'the name of a pot',
  milk: true,
};

const legal: TeaOptions = { leaves: [], pour: () => {}, pot: 'brown' };

test('valid options are accepted', () => {
  expect(() => checkOptions(legal, TEA, 'tea')).not.toThrow();
  expect(() => checkOptions({ ...legal, milk: true }, TEA, 'tea')).not.toThrow();
});

test('a misspelt option is rejected with a suggestion', () => {
  expect(() => kvStore({ fsynk: 'never' } as object)).toThrow(
    'store.fsynk: got "never", expected one of the fields fsync, serviceTime, compactAfter, fencing, dropExpired, role; did you mean "fsync"?',
  );
});

test('the error for a missing option describes the expected value', () => {
  const call = noAcknowledgedWriteLost as (options?: object) => unknown;
  expect(() => call()).toThrow(/^noAcknowledgedWriteLost.survivors: got undefined, expected a function /);
  expect(() => call({})).toThrow(/^noAcknowledgedWriteLost.survivors: got undefined, expected a function /);
});

test('a required function or list of the wrong type is rejected', () => {
  expect(() => checkOptions({ ...legal, pour: 'now' }, TEA, 'tea')).toThrow(
    'tea.pour: got "now", expected a function that pours',
  );
  expect(() => checkOptions({ ...legal, leaves: 'green' }, TEA, 'tea')).toThrow(
    'tea.leaves: got "green", expected a list of leaves',
  );
});

test('a value that is not an object is rejected', () => {
  expect(() => checkOptions('green', TEA, 'tea')).toThrow(
    'tea: got "green", expected an object with the fields leaves',
  );
});
