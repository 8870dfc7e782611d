import { expect, test } from '@jest/globals';
import { weakPointsText } from '../../reports/index.ts';

const damage = { kind: 'kill', lost: 0, of: 100, takesDown: false, backAfter: 0, broke: [] } as const;

test('nobody is told of pairs that were not tried', () => {
  const alone = [
    { ...damage, nodes: ['a'] },
    { ...damage, nodes: ['b'] },
  ];
  expect(weakPointsText(alone)).toMatch(/no part takes the service down alone; pairs were not tried$/);
  expect(weakPointsText([...alone, { ...damage, nodes: ['a', 'b'] }])).toMatch(/nor does any pair$/);
  expect(weakPointsText([...alone, { ...damage, nodes: ['a', 'b'], takesDown: true }])).toMatch(
    /these pairs do: a \+ b$/,
  );
});

test('a zone is a single point of failure, and the whole network is none', () => {
  const down = { ...damage, nodes: ['a', 'b'], takesDown: true };
  expect(weakPointsText([{ ...down, shared: { is: 'zone', name: 'east' } }])).toMatch(
    /zone east takes the service down alone$/,
  );
  expect(weakPointsText([{ ...down, shared: { is: 'network' } }])).toMatch(/the network .*DOWN[^]*no part takes/);
});
