import { expect, test } from '@jest/globals';
import { run, type RunResult } from '../../sim/index.ts';
import engineChoice from '../../scenarios/engine-choice.ts';

const under = (params: Readonly<Record<string, unknown>>): RunResult => run(engineChoice, { seed: 'engine', params });
const figure = (result: RunResult, name: string): number =>
  result.metrics.figures?.find((one) => one.name === name)?.value ?? NaN;

test('an LSM tree has less write amplification than a B+ tree for write-heavy loads, and more for read-heavy ones', () => {
  for (const [reads, sign] of [
    [0.1, -1],
    [0.95, 1],
  ] as const) {
    const [merged, writtenOver] = ['lsm', 'btree'].map((engine) => under({ engine, reads }));
    expect([merged?.status, writtenOver?.status]).toEqual(['held', 'held']);
    const [a, b] = [merged, writtenOver].map((one) => figure(one as RunResult, 'write amplification'));
    expect(Math.sign((a as number) - (b as number))).toBe(sign);
  }
});
