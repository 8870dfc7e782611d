import { expect, test } from '@jest/globals';
import { simulate } from './simulate.ts';

const PROGRAMS = { server: { main: 'sessions.mjs', args: ['server'] }, client: { main: 'sessions.mjs' } };

const run = (...faults) => simulate('test/programs/network', PROGRAMS, { duration: '1s', faults });
const close = (fields) => ({ kind: 'connection-close', from: ['client'], to: ['server'], ...fields });
const linesOf = (result, name) => result.lines('client').filter((line) => line.startsWith(name));

test('both ends of the last used connection read its end, and the others stay open', async () => {
  const result = await run(close({ at: '300ms' }));
  expect(linesOf(result, 'b')).toEqual(['b first', 'b end', 'b EPIPE']);
  expect(linesOf(result, 'a')).toEqual(['a second', 'a third']);
  expect(linesOf(result, 'c')).toEqual(['c second', 'c third']);
  expect(result.lines('server')).toEqual(['session end']);
  expect(result.faults[0].effects).toBe(1);
});

test('a response that is in flight arrives before the end', async () => {
  const result = await run(close({ after: { node: 'server', replies: '*' } }));
  expect(linesOf(result, 'b').slice(0, 2)).toEqual(['b first', 'b end']);
});

test('each fault closes another connection, even while the server is paused', async () => {
  const pause = { kind: 'pause', node: 'server', at: '250ms', for: '100ms' };
  const result = await run(pause, close({ at: '300ms' }), close({ at: '301ms' }));
  expect(result.lines('client').filter((line) => line.endsWith('end'))).toHaveLength(2);
  expect(result.lines('server')).toEqual(['session end', 'session end']);
});

test.each([{ at: '50ms' }, { at: '300ms', from: ['server'], to: ['client'] }])(
  'without a matching connection it has no effect: %j',
  async (fields) => {
    const result = await run(close(fields));
    expect(result.faults[0].effects).toBe(0);
    expect(result.lines('client')).toHaveLength(7);
  },
);
