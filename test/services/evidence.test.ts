/** The evidence of a violation names the calls and source lines that caused it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { headline } from '../../reports/analysis/headline.ts';
import { textReport } from '../../reports/formats/text.ts';
import { simulate } from '../programs/simulate.ts';

const FOLDER = 'test/services/evidence';
const SOURCE = readFileSync(`${FOLDER}/app.cjs`, 'utf8').split('\n');
const frameOf = (mark) => ({ file: 'app.cjs', line: SOURCE.findIndex((line) => line.endsWith(`// ${mark}`)) + 1 });
const crash = (node, at) => ({ kind: 'crash', node, at, for: '500ms' });

async function explain(name, ...faults) {
  const result = await simulate(FOLDER, `scenarios.ts#${name}`, { faults, explain: true, evidence: true });
  const from = (mark) => result.evidence.events.filter(({ frames }) => frames?.[0]?.line === frameOf(mark).line);
  const text = textReport([{ result, replayCommand: '' }]);
  return { ...result.evidence, result, from, text };
}

describe('evidence @slow', () => {
  test('shows an unhandled rejection, its line of code and the exit, below a short headline', async () => {
    const { events, focus, text, result } = await explain('unhandled', { ...crash('cache', '1s'), kind: 'kill' });
    expect(events.slice(-2).map(({ kind }) => kind)).toEqual(['error', 'exit']);
    expect(focus).toMatchObject(frameOf('unhandled'));
    expect(text).toContain("void redis.set('progress', n);");
    expect(headline(result).sentence.length).toBeLessThan(200);
    expect(text).not.toContain(result.verdicts[0].message);
  });

  test('shows an exit that no request caused', async () => {
    const { events } = await explain('listener', crash('cache', '500ms'));
    expect(events.slice(-2)).toMatchObject([{ text: expect.stringContaining('ECONNRESET') }, { kind: 'exit' }]);
  });

  test('shows a poll on a half-open connection', async () => {
    const { from, focus, difference } = await explain('consumer', crash('cache', '1.5s'));
    expect(from('poll').at(-1).outcome).toMatch(/never answered/);
    expect(focus).toMatchObject(frameOf('poll'));
    expect(difference.normally).toEqual(['BLPOP tasks', 'INCR polls']);
  });

  test('shows a lost write and then the fault, without earlier commands', async () => {
    const { events } = await explain('adder', crash('cache', '1s'));
    expect(events.slice(0, 2)).toMatchObject([{ kind: 'operation' }, { text: expect.stringMatching(/sadd seen 1/i) }]);
    expect(events.map(({ kind }) => kind)).toContain('fault');
    expect(events.filter(({ text }) => text.includes('warm-up'))).toEqual([]);
  });

  test('names the step that a crash prevented, for a check without operations', async () => {
    const { difference, from } = await explain('signup', crash('app', '1.1s'));
    expect(from('save')).toHaveLength(1);
    expect(difference).toMatchObject({
      shared: ['SADD users'],
      normally: ['LPUSH mail'],
      here: ['crash'],
      skipped: 'LPUSH mail',
    });
    expect(difference.frames[0]).toMatchObject(frameOf('mail'));
  });

  test('names the write that should have followed a response', async () => {
    const { difference } = await explain('early', crash('app', '1.1s'));
    expect(difference).toMatchObject({ here: ['crash'], skipped: 'SADD users' });
    expect(difference.frames[0]).toMatchObject(frameOf('late'));
  });

  test('shows an unsynced write from long before the crash', async () => {
    expect((await explain('snapshot', crash('app', '3s'))).from('unsynced')).not.toEqual([]);
  });

  test('reports a race only if the flows overlap, and leaves out a healthy poll', async () => {
    const [racing, serial] = [await explain('racing'), await explain('serial')];
    expect(['read', 'write', 'poll'].map((mark) => racing.from(mark).length)).toEqual([2, 2, 0]);
    expect([racing, serial].map(({ text }) => text.includes('did not see'))).toEqual([true, false]);
    expect(racing.difference).toBeUndefined();
  });
});
