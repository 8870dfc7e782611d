import { describe, expect, test } from '@jest/globals';
import type { Finding, Investigated, SearchOutcome } from '../../sim/index.ts';
import { Findings } from '../../sim/search/results/findings.ts';

describe('the failures of a search', () => {
  const crash = [{ id: 'F1', kind: 'crash', node: 'n1', at: '1s', for: '1s' }];
  const outcome = (index: number, violated: readonly string[], ways = violated.map(() => '')): SearchOutcome =>
    ({ index, seed: `s/${index}`, schedule: crash, status: 'violated', violated, ways }) as unknown as SearchOutcome;
  const answer = (index: number, property: string, runs: number): Investigated => {
    const causes = ['crash@server'];
    const finding = { property, signature: property, causes, index, count: 1, schedule: crash } as unknown as Finding;
    return { finding, runs };
  };

  test('are investigated once per check, and speculatively only by idle workers', () => {
    const nodes = [{ id: 'n1', role: 'server', zone: 'z', region: 'r' }];
    const findings = new Findings({ nodes, minimised: true });
    findings.add(outcome(0, ['a', 'b']));
    expect(findings.wanted(2, false)).toEqual([
      { index: 0, property: 'a' },
      { index: 0, property: 'b' },
    ]);
    findings.answer({ index: 0, property: 'a' }, answer(0, 'a', 5));
    findings.add(outcome(1, ['a', 'b']));
    expect(findings.wanted(2, false)).toEqual([{ index: 0, property: 'b' }]);
    expect(findings.wanted(2, true)).toEqual([
      { index: 0, property: 'b' },
      { index: 1, property: 'b' },
    ]);
    findings.answer({ index: 1, property: 'b' }, answer(1, 'b', 100));
    findings.answer({ index: 0, property: 'b' }, answer(0, 'b', 7));
    expect(findings.wanted(2, true)).toEqual([]);
    expect(findings.found.map(({ property, index, count }) => [property, index, count])).toEqual([
      ['a', 0, 2],
      ['b', 0, 2],
    ]);
    // The speculative investigation was not needed, so its runs do not count.
    expect(findings.runs.unrecorded.runs).toBe(12);
  });

  test('are separate findings when the same check is violated in different ways', () => {
    const findings = new Findings({ nodes: [{ id: 'n1', role: 'server', zone: 'z', region: 'r' }], minimised: true });
    findings.add(outcome(0, ['a'], ['']));
    findings.answer({ index: 0, property: 'a' }, answer(0, 'a', 5));
    findings.add(outcome(1, ['a'], ['']));
    expect(findings.wanted(2, true)).toEqual([]);
    findings.add(outcome(2, ['a'], ['twice']));
    expect(findings.wanted(2, true)).toEqual([{ index: 2, property: 'a' }]);
  });

  test('that do not reproduce are listed, once per schedule', () => {
    const findings = new Findings({ nodes: [], minimised: true });
    findings.add(outcome(3, ['a', 'b']));
    for (const property of ['a', 'b']) findings.answer({ index: 3, property }, { runs: 0 });
    expect(findings).toMatchObject({ found: [], notReproduced: [3] });
  });
});
