import { expect, test } from '@jest/globals';
import { searchProgress } from '../../reports/index.ts';
import { gapLine, gapTexts } from '../../reports/search/gap-texts.ts';
import { explore, profileNamed, type SearchSummary } from '../../sim/index.ts';
import { scenarioOf } from '../../design/index.ts';
import { parseDesign } from '../../design/parse.ts';

const SHOP = `
question: What is not tested?
duration: 4s
components:
  users: { type: clients, rate: 5/s, calls: shop }
  shop: { type: server, calls: orders }
  orders: { type: postgres }`;

test('the progress line shows warnings, and failures that are being shrunk', () => {
  const progress = { schedules: 3, virtualTime: 0, findings: 0, elapsedMs: 1_000 };
  expect(searchProgress({ ...progress, shrinking: 1 })).toContain('shrinking 1 failure');
  expect(searchProgress({ ...progress, warnings: 2 })).toContain('2 warnings');
  expect(searchProgress(progress)).not.toMatch(/shrinking|warning/);
});

test('coverage gaps are grouped by target, and omit nodes that are not running', () => {
  const cells = ['pause', 'slow'].flatMap((family) =>
    ['crashed', 'ended', 'postgres', 'restarting', 'recovering'].map((phase) => ({ family, role: 'postgres', phase })),
  );
  cells.push({ family: 'pause', role: 'postgres', phase: 'starting' });
  const phases = { postgres: { postgres: 1, recovering: 1, starting: 1, crashed: 1 } };
  expect(gapTexts({ gaps: { cells }, coverage: { phases } } as unknown as SearchSummary)).toEqual([
    'postgres nodes: no pause fault',
    'postgres nodes (while running or recovering): no slowdown fault',
  ]);
});

test('the gaps of a design name its components, and the terminal has one short line for them', () => {
  const search = explore(scenarioOf(parseDesign(SHOP, 'shop').design), {
    seed: '1',
    count: 1,
    profile: profileNamed('mixed'),
  });
  let step = search.next();
  while (step.done !== true) step = search.next();
  const summary = step.value;
  const [line, ...others] = gapLine(summary);
  expect(others).toEqual([]);
  expect(line).toMatch(/^.{0,50}(shop|orders).*\d+ more/);
  expect(line?.length).toBeLessThanOrEqual(100);
  expect(gapTexts(summary).join()).toMatch(/(?=.*shop)(?=.*orders)(?!.*(server|replica))/);
  expect(gapLine({ ...summary, gaps: { cells: [], sometimes: [] } })).toEqual([]);
});
