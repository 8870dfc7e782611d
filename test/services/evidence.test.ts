/** The evidence of a violation names the calls and source lines that caused it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { headline } from '../../explain/facts/headline.ts';
import { markdownReport } from '../../reports/formats/markdown.ts';
import { recordedLog } from '../../reports/log/recorded-log.ts';
import { textReport } from '../../reports/formats/text.ts';
import { stepsOf } from '../../explain/trace/steps.ts';
import { simulate } from '../programs/simulate.ts';

const FOLDER = 'test/services/evidence';
const SOURCE = readFileSync(`${FOLDER}/app.cjs`, 'utf8').split('\n');
const frameOf = (mark) => ({ file: 'app.cjs', line: SOURCE.findIndex((line) => line.endsWith(`// ${mark}`)) + 1 });
const crash = (node, at) => ({ kind: 'crash', node, at, for: '500ms' });

const logOf = (result, kind) =>
  recordedLog(result)
    .flatMap((entry) => (entry.kind === kind ? entry.text : []))
    .join('\n');

async function explain(name, ...faults) {
  const result = await simulate(FOLDER, `scenarios.ts#${name}`, {
    faults,
    record: true,
    explain: true,
    evidence: true,
  });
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

  test('does not mark a handled error as the failure, nor list the fragments of a printed object as steps', async () => {
    const { result, from, events } = await explain('careless', { ...crash('cache', '1s'), kind: 'kill', for: '2s' });
    expect(from('handled').map(({ isBad }) => isBad)).toEqual([undefined]);
    expect(events.find(({ kind }) => kind === 'error').isBad).toBe(true);
    expect(stepsOf(result).filter(({ text }) => /port: 6379|\}$/.test(text))).toEqual([]);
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

  test('does not blame a hanging call on an unrelated race', async () => {
    const { from, focus } = await explain('hanging', crash('cache', '1.5s'));
    expect(focus).toMatchObject(frameOf('wait'));
    expect(from('read')).toEqual([]);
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

  test('names a torn file and its write', async () => {
    const { events, focus, result } = await explain(
      'snapshot',
      { ...crash('app', '2.9s'), kind: 'torn-write' },
      crash('app', '3s'),
    );
    expect(events.find(({ kind }) => kind === 'error').text).toContain('/tmp/state');
    expect(logOf(result, 'note')).toContain('/tmp/state');
    expect(focus).toMatchObject(frameOf('unsynced'));
  });

  test('blames a lock that is never released', async () => {
    const { from, focus } = await explain('locker', crash('app', '1.1s'));
    expect(focus).toMatchObject(frameOf('lock'));
    expect(from('lock').at(-1)).toMatchObject({ outcome: '(nil)', notes: [expect.stringContaining('OK')] });
  });

  test('shows the signal that cut an item short, and does not mark healthy items', async () => {
    const { events, from, result } = await explain('mover', { ...crash('app', '1s'), kind: 'terminate' });
    expect(events.find(({ kind }) => kind === 'exit').text).toContain('SIGTERM');
    expect(from('finish').flatMap(({ notes }) => notes)).toEqual([]);
    expect(markdownReport({ result, replayCommand: '' })).toMatch(
      /INCR ticket.*SIGTERM.*## Evidence.*nearest to (0\.8|8\d\d)/s,
    );
    expect(logOf(result, 'call')).toMatch(/setnx ticket 0 at app.*done:1 yes at app/is);
  });

  test('counts repeated writes, and leaves out a healthy one before a pause', async () => {
    const { text } = await explain('retrier', { kind: 'pause', node: 'cache', at: '900ms', for: '1s' });
    expect(text).toContain('1 more time');
    expect(text).not.toContain('name healthy');
  });

  test('lists a fault before its immediate effects', async () => {
    const { events } = await explain('proxy', { kind: 'connection-reset', from: ['cache'], to: ['app'], at: '2s' });
    expect(events.filter(({ at }) => at === 2e6).slice(0, 2)).toMatchObject([{ kind: 'fault' }, { kind: 'call' }]);
  });

  test('blames a statement that took effect after its connection was lost', async () => {
    const after = { node: 'db', receives: 'UPDATE tasks' };
    const { from, focus, difference, result } = await explain('claimer', {
      kind: 'connection-reset',
      from: ['db'],
      to: ['app'],
      after,
    });
    expect(focus).toMatchObject(frameOf('claim'));
    expect(from('claim')[0].notes[0]).toContain('UPDATE 1');
    expect(difference.skipped).toBe('SADD seen');
    expect(logOf(result, 'call')).toMatch(/'ann'.* at app/);
  });

  test('reports a race only if the flows overlap, and leaves out a healthy poll', async () => {
    const racing = await explain('racing');
    const serial = await explain('serial');
    expect(['read', 'write', 'poll'].map((mark) => racing.from(mark).length)).toEqual([2, 2, 0]);
    expect([racing, serial].map(({ text }) => text.includes('did not see'))).toEqual([true, false]);
    expect(racing.difference).toBeUndefined();
  });
});
