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
    /these pairs take the service down: a \+ b$/,
  );
});

test('a zone is a single point of failure, but the whole network is not', () => {
  const down = { ...damage, nodes: ['a', 'b'], takesDown: true };
  expect(weakPointsText([{ ...down, shared: { is: 'zone', name: 'east' } }])).toMatch(
    /single point of failure: zone east$/,
  );
  expect(weakPointsText([{ ...down, shared: { is: 'network' } }])).toMatch(
    /the network .*DOWN[^]*no single point of failure/,
  );
});
