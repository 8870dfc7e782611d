import { expect, test } from '@jest/globals';
import { Names } from '../../programs/os/network/names.ts';
import { namesFrom } from '../../programs/os/network/options.ts';

const addresses = { a: '10.0.0.1', b: '10.0.0.2', c: '10.0.0.3', 'own.test': '10.0.0.4' };
const configured = (given) => namesFrom(given, 'names', new Map(Object.keys(addresses).map((id) => [id, [id]])));

test.each([
  ['x.test', 'a'],
  ['x.y.TEST.', 'a'],
  ['api.eu.test', 'b'],
  ['api.eu.west.test', 'a'],
  ['api.us.test', 'c'],
  ['own.test', 'own.test'],
  ['test', undefined],
  ['.test', undefined],
])('the most specific name decides: %s', (name, machine) => {
  const names = new Names(addresses, configured({ '*.test': 'a', 'api.*.test': 'b', 'api.us.test': 'c' }), () => 0);
  expect(names.resolve(name)?.machines[0].name).toBe(machine);
});

test.each(['*', 'a.*', 'a*.test', '*.localhost', '*.1'])('the name %s is rejected', (name) => {
  expect(() => configured({ [name]: 'a' })).toThrow(/expected a host name/);
});
