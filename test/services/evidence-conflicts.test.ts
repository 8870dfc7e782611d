/** The evidence of a violation shows the other party of a conflict, and no bystander. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';

const FOLDER = 'test/services/evidence';
const SOURCE = readFileSync(`${FOLDER}/conflicts.cjs`, 'utf8').split('\n');
const markOf = (frame) => /\/\/ (\w+)$/.exec(SOURCE[frame?.line - 1] ?? '')?.[1];
const notesOf = (events) => events.flatMap(({ notes = [] }) => notes).join();

/** `steps` has the machine and the mark of each call from a marked line. */
async function explain(name) {
  const options = { duration: '2s', record: true, explain: true, evidence: true };
  const { events, focus } = (await simulate(FOLDER, `conflicts.ts#${name}`, options)).evidence;
  const marked = events.filter(({ kind, frames }) => kind === 'call' && markOf(frames?.[0]));
  const steps = marked.map(({ where, frames }) => `${where.split(' ')[0]} ${markOf(frames[0])}`);
  return { events, steps, focus: markOf(focus), step: (step) => marked[steps.lastIndexOf(step)] };
}

describe('the other party @slow', () => {
  test('is the process that took an expired lock, without its failed attempts', async () => {
    const { steps, step } = await explain('lease#lock:1');
    expect(steps).toEqual(['slow acquire', 'rival acquire', 'slow verify']);
    expect(step('rival acquire').outcome).toBe('OK');
    expect((await explain('lease#lock:2')).steps).toEqual(['slow acquire', 'slow verify']);
  });

  test.each(['assert', 'publish'])('is the worker that got the same job after it was requeued: %s', async (mode) => {
    const { steps } = await explain(`requeued#${mode}`);
    expect(steps.filter((step) => !step.endsWith('look'))).toEqual([
      'slow fetch',
      'rival fetch',
      'boss requeue',
      'rival complete',
      'slow complete',
    ]);
  });

  test('is the instance that updated the same row, and not another row', async () => {
    expect((await explain('bank#1')).steps).toEqual(['a balance', 'b balance', 'a deposit', 'b deposit']);
    expect((await explain('bank#2')).steps).toEqual(['b balance', 'b deposit']);
  });

  test('is the task whose rename overtook another, unless the saves were serial', async () => {
    const racing = await explain('saves#100');
    const serial = await explain('saves');
    const renames = ({ events }) => events.filter(({ text }) => /^rename (old|new)/.test(text));
    expect(renames(racing).map(({ text, notes }) => [text, notes.length])).toEqual([
      ['rename new.tmp state', 1],
      ['rename old.tmp state', 0],
    ]);
    expect(racing.steps.at(-1)).toBe('app load');
    expect(renames(serial).at(-1)).toMatchObject({ text: 'rename old.tmp state' });
    expect(renames(serial).flatMap(({ notes }) => notes)).toEqual([]);
  });

  test('is the request that replaced a lock file after it was inspected', async () => {
    const { steps } = await explain('takeover');
    expect(steps.slice(-4)).toEqual(['app remove', 'app take', 'app remove', 'app take']);
    expect(steps[0]).toBe('app inspect');
  });

  test('is the request whose ROLLBACK undid a statement', async () => {
    const { steps, step } = await explain('rolledBack#1050');
    expect(steps).toEqual(['app begin', 'app open', 'app end']);
    expect(step('app end').notes[0]).toMatch(/GET \/rollback.*GET \/open\/4/);
    expect((await explain('rolledBack#1200')).steps).toEqual(['app open']);
  });

  test('is the request whose COMMIT stored half of a transaction, and not the error that a handler received', async () => {
    const { events, step, focus } = await explain('committed');
    expect(step('app close')).toBeDefined();
    expect(step('app end')).toMatchObject({ outcome: 'COMMIT', isKey: true });
    expect(step('app end').notes[0]).toMatch(/GET \/commit.*GET \/fail\/3/);
    expect(events.filter(({ kind }) => kind === 'error').map(({ isBad }) => isBad)).toEqual([undefined]);
    expect(focus).toBe('end');
  });
});

describe('a check of the final state @slow', () => {
  test.each(['transaction', 'script'])('gets the lost update of a key that it read: %s', async (mode) => {
    const { steps, step, focus } = await explain(`wallet#${mode}`);
    expect([steps, focus]).toEqual([['app read', 'app read', 'app store', 'app store'], 'read']);
    expect(step('app store').text).toMatch(/balance.* 2$/);
  });

  test('gets the write that a repeated request applied twice', async () => {
    const { steps, step, focus } = await explain('wallet#increment');
    expect([steps, focus]).toEqual([['app add', 'app add'], 'add']);
    expect(step('app add')).toMatchObject({ text: 'EXEC SADD deposits b, INCR balance', outcome: '[0, 3]' });
  });
});

test('a write that left its transaction is the cause, unless it belongs to a retry @slow', async () => {
  const { steps, step, focus } = await explain('reconnecting#continue');
  expect([steps, focus]).toEqual([['app start', 'app debit', 'app credit'], 'credit']);
  expect(step('app credit').notes).toHaveLength(1);
  expect((await explain('reconnecting#retry')).step('app credit').notes).toEqual([]);
});

test('a resend is shown with what it adds, and the next write is no resend @slow', async () => {
  const { steps, step } = await explain('batcher#merge');
  expect(steps).toEqual(['app send', 'app flush']);
  expect(step('app flush').notes[0]).toContain('second');
  const { events } = await explain('batcher#next');
  expect(events.flatMap(({ notes = [] }) => notes).filter((note) => note.includes('resends'))).toEqual([]);
});

test('a write that is repeated with a new id displaces a race on other keys, unless all writes are alike @slow', async () => {
  const { events, focus } = await explain('reporter#readings');
  expect(focus).toBe('report');
  expect(events.filter(({ notes }) => notes?.[0]?.includes('another id'))).toMatchObject([
    { text: expect.stringMatching(/^RPUSH log \S+ 3$/) },
  ]);
  expect(notesOf(events)).not.toContain('did not see');
  expect(notesOf((await explain('reporter#heartbeats')).events)).not.toContain('another id');
});

test('a file that is written just before a response is no work that follows it @slow', async () => {
  const { events } = await explain('notebook');
  expect(notesOf(events)).not.toContain('usually follows');
});

test.each([
  ['uncaughtException', 'wrong', undefined],
  ['unhandledRejection', 'wrong', undefined],
  ['uncaughtException 1', 'reject', true],
])('an error is blamed only if its handler exits: %s @slow', async (args, mark, isBad) => {
  const { events, focus } = await explain(`tolerant#${args}`);
  const error = events.find(({ kind }) => kind === 'error');
  expect(error.text).toContain(args.split(' ')[0]);
  expect([focus, error.isBad]).toEqual([mark, isBad]);
});
