import { describe, expect, test } from '@jest/globals';
import { stepsOf } from '../../reports/index.ts';
import { lanesOf } from '../../reports/views/lanes.ts';
import { pageData } from '../../reports/html/page-data.ts';
import { chartsOf } from '../../reports/views/charts.ts';
import { niceWidth } from '../../reports/base/nice-width.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { heldRun, SPLIT, staleRead, WRONG } from '../support/register-result.ts';

const { result, rows } = staleRead();

describe('the steps of a run', () => {
  test('for a stale read are the partition, the new primary, both requests and the violation', () => {
    expect(stepsOf(result).map(({ number, kind, node }) => `${number} ${kind} ${node}`)).toEqual([
      '1 fault n1',
      '2 phase n2',
      '3 operation c1',
      '4 event n1',
      '5 violation c2',
    ]);
    expect(stepsOf(result)[1].text).toBe('n2 becomes primary while n1 still is');
  });

  test('each have their trace row, for navigation', () => {
    const all = stepsOf(result).map((step) => step.row);
    expect(all).toEqual(expect.arrayContaining([rows.split, rows.elected, rows.acknowledged, rows.wrong]));
    expect(all.map((row) => result.trace.at[row - 1])).toEqual(stepsOf(result).map((step) => step.at));
  });

  test("have the violation with and without the check's message", () => {
    const sentence = 'the ledger is off';
    const verdicts = result.verdicts.map((one) =>
      one.witness ? { ...one, witness: { ...one.witness, edges: [], sentence } } : one,
    );
    const { text, briefText } = stepsOf({ ...result, verdicts }).at(-1);
    expect(text).toContain(sentence);
    expect(text).toContain(briefText);
    expect(briefText).not.toContain(sentence);
  });

  test('omit a fault that had no effect', () => {
    expect(
      stepsOf(result)
        .map((step) => step.text)
        .join('\n'),
    ).not.toContain('crash');
  });

  test('include the faults and operations even without a trace', () => {
    const { trace: _trace, ...bare } = result;
    const steps = stepsOf(bare);
    expect(steps.map((step) => step.kind)).toEqual(['fault', 'operation', 'violation']);
    expect(steps.every((step) => step.row === 0)).toBe(true);
  });

  test('for a run that held are its faults, its role changes and its end', () => {
    expect(stepsOf(heldRun()).map((step) => step.kind)).toEqual(['fault', 'phase', 'heal', 'end']);
  });

  test('are about ten, however many faults and operations there are, in chronological order', () => {
    const faults = Array.from({ length: 20 }, (_, i) => ({
      id: `F${i}`,
      text: `fault ${i}`,
      at: i * 100,
      nodes: ['n1'],
      effects: 1,
      struck: [],
    }));
    const operations = Array.from({ length: 20 }, (_, id): Operation => ({
      ...(result.operations[0] as Operation),
      id,
      completedAt: 1_000 + id,
    }));
    const verdicts = result.verdicts.map((verdict) =>
      verdict.witness === undefined
        ? verdict
        : { ...verdict, witness: { ...verdict.witness, operations: operations.map((op) => op.id) } },
    );
    const steps = stepsOf({ ...result, faults, operations, verdicts });
    expect(steps.length).toBeLessThanOrEqual(13);
    expect(steps.filter((step) => step.kind === 'fault')).toHaveLength(4);
    expect(steps.map((step) => step.at)).toEqual(steps.map((step) => step.at).toSorted((a, b) => a - b));
  });
});

describe('the initial view of the diagram', () => {
  test('orders lanes by side of the partition, with servers before clients', () => {
    expect(lanesOf(result, stepsOf(result), WRONG).map((lane) => lane.node)).toEqual(['n1', 'n2', 'c2', 'c1']);
  });

  test('includes the violation and the steps that led to it', () => {
    const { opening, failedAt } = pageData(result);
    expect(failedAt).toBe(WRONG);
    expect(opening[0]).toBeLessThan(SPLIT);
    expect(opening[1]).toBeGreaterThan(WRONG);
  });

  test('highlights the causal chain of each step’s operation, back to its invocation', () => {
    const { highlighted } = pageData(result);
    expect(highlighted).toContain(rows.wrong);
    expect(highlighted).toContain(rows.acknowledged);
    expect(highlighted).not.toContain(rows.split);
  });

  test('keeps the relevant nodes if there are too many, and counts the rest', () => {
    const crowd = Array.from({ length: 300 }, (_, i) => ({
      ...(result.nodes[0] as (typeof result.nodes)[number]),
      id: `m${i}`,
    }));
    const { lanes, lanesOmitted } = pageData({ ...result, nodes: [...crowd, ...result.nodes] });
    expect(lanes.map((lane) => lane.node)).toEqual(expect.arrayContaining(['n1', 'n2', 'c1', 'c2']));
    expect(lanes.length + lanesOmitted).toBe(304);
    expect(lanes.length).toBe(48);
  });
});

/** A bucket with fewer operations has no percentiles. */
const ENOUGH_OPERATIONS = 200;

describe('charts', () => {
  const many = (count: number, end: number): Operation[] =>
    Array.from({ length: count }, (_, id): Operation => {
      const completedAt = Math.floor((id * end) / count);
      return { ...(result.operations[0] as Operation), id, invokedAt: Math.max(0, completedAt - 1_000), completedAt };
    });

  test('a bucket with fewer than 200 operations gives points, not percentiles', () => {
    const { latency } = chartsOf({ ...result, operations: many(ENOUGH_OPERATIONS - 1, 10_000) });
    expect(latency.p50.every((value) => value === null)).toBe(true);
    expect(latency.points.length).toBe(ENOUGH_OPERATIONS - 1);
  });

  test('a busy run gives percentiles in every full bucket', () => {
    const { latency } = chartsOf({ ...result, operations: many(20_000, 10_000) });
    expect(latency.p99.filter((value) => value !== null).length).toBeGreaterThanOrEqual(8);
    expect(latency.points.length + latency.pointsOmitted).toBeLessThan(ENOUGH_OPERATIONS);
  });

  test('rates count every operation once', () => {
    const { rate } = chartsOf({ ...result, operations: many(1_000, 10_000) });
    const sum = rate.good.reduce((total, perSecond) => total + (perSecond * rate.bucketUs) / 1e6, 0);
    expect(Math.round(sum)).toBe(1_000);
  });

  test('bucket widths are 1, 2 or 5 times a power of ten, and at least the requested width', () => {
    expect([1, 3, 5, 6, 99, 1_001].map(niceWidth)).toEqual([1, 5, 5, 10, 100, 2_000]);
  });
});
