import { expect, test } from '@jest/globals';
import { weakPointsText } from '../../reports/index.ts';

const damage = { kind: 'kill', lost: 0, of: 100, takesDown: false, backAfter: 0, broke: [] } as const;

test('the conclusion makes no claim about pairs that were not tested', () => {
  const alone = [
    { ...damage, nodes: ['a'] },
    { ...damage, nodes: ['b'] },
  ];
  expect(weakPointsText(alone)).toMatch(/no single point of failure; pairs were not tested$/);
  expect(weakPointsText([...alone, { ...damage, nodes: ['a', 'b'] }])).toMatch(
    /no pair of failures takes the service down either$/,
  );
  expect(weakPointsText([...alone, { ...damage, nodes: ['a', 'b'], takesDown: true }])).toMatch(
    /these pairs take the service down: a \+ b\n/,
  );
});

test('a zone is a single point of failure, but the whole network is not', () => {
  const down = { ...damage, nodes: ['a', 'b'], takesDown: true };
  expect(weakPointsText([{ ...down, shared: { is: 'zone', name: 'east' } }])).toMatch(
    /single point of failure: zone east\n/,
  );
  expect(weakPointsText([{ ...down, shared: { is: 'network' } }])).toMatch(
    /^no single point of failure[^]*the network .*DOWN/,
  );
});

test.each([
  [{ lost: 21 }, false],
  [{ lost: 30 }, true],
  [{ takesDown: true }, true],
  [{ broke: ['latency'] }, true],
  [{ backAfter: 'never' }, true],
  [{ dataLoss: { count: 1, unit: 'writes' } }, true],
])('a pair with %j is listed as worse than each of its parts: %s', (harm, isListed) => {
  const a = { ...damage, nodes: ['a'], lost: 20 };
  const text = weakPointsText([a, { ...damage, nodes: ['b'] }, { ...a, nodes: ['a', 'b'], ...harm }]);
  expect(/^a \+ b /m.test(text)).toBe(isListed);
});

test('a pair has a row for each kind of harm, within 120 columns', () => {
  const pair = { ...damage, nodes: ['a', 'b'], broke: ['a long title '.repeat(12)] };
  const text = weakPointsText([pair, { ...pair, kind: 'pause' }, { ...pair, kind: 'slow', backAfter: 'never' }]);
  expect(text.match(/(?<=^a \+ b +)\w+/gm)).toEqual(['crash', 'slow']);
  expect(text).not.toMatch(/.{121}/);
  expect(text.match(/title/g)).toHaveLength(24);
});
