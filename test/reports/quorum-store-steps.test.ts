/** The steps of a stale read from a quorum store in which one clock is behind. */
import { beforeAll, expect, test } from '@jest/globals';
import { stepsOf } from '../../reports/index.ts';
import { runDesign } from '../support/run-design.ts';

const DESIGN = `
question: Are reads stale?
duration: 5s
components:
  users: { type: clients, rate: 10/s, reads: 50%, keys: 1, calls: db }
  db: { type: quorum store, read repair: no }
faults:
  - { clock offset: db.1, by: -1s, at: 1s, for: 3s }
checks:
  reads: never stale
`;

let text = '';
beforeAll(() => {
  text = stepsOf(runDesign(DESIGN, { record: true }))
    .map((step) => step.text)
    .join('\n');
});

test('a write that loses shows both timestamps, which differ by less than the offset', () => {
  const [, kept, written] = /keeps .*\(([\d.]+) s > ([\d.]+) s\)/.exec(text).map(Number);
  expect(kept - written).toBeGreaterThan(0);
  expect(kept - written).toBeLessThan(1);
});

test('a quorum names its coordinator, the replica that responded and the one that did not', () => {
  const quorums = text.match(/after .* none from db\.\d/g);
  for (const quorum of quorums) expect(quorum.match(/db\.\d/g).toSorted()).toEqual(['db.1', 'db.2', 'db.3']);
});
