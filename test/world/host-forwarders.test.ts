/** A module that saves a function of the host after the forwarders are in place gets the simulated one in a run. */
import crypto from 'node:crypto';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { forwarders, forwardSavedFunctions, ORIGINAL } from '../../sim/world/host/forwarders.ts';
import { notesOf, now } from '../async/play.ts';

forwardSavedFunctions();

const saved = {
  Date,
  now: Date.now,
  random: Math.random,
  clock: performance.now.bind(performance),
  bigint: process.hrtime.bigint,
  uuid: crypto.randomUUID,
  scrypt: promisify(crypto.scrypt),
  setTimeout,
};

test('saved clocks, timers and randomness follow the run', async () => {
  const main = async (_, note) => {
    await new Promise((resolve) => saved.setTimeout(resolve, 250));
    note([saved.now() === Date.now(), +new saved.Date() === Date.now(), saved.clock(), saved.bigint(), now()]);
    note([saved.random(), saved.uuid(), (await saved.scrypt('a', 'b', 4, { N: 16 })).toString('hex')]);
  };
  const first = await notesOf(main);
  expect([first.length, first[0]]).toEqual([2, [true, true, 250, 250_000_000n, 250]]);
  expect(await notesOf(main)).toEqual(first);
});

test('outside a run, they are the host’s', async () => {
  const date = new saved.Date();
  expect([
    date instanceof Date,
    date.constructor,
    Math.abs(saved.now() - performance.timeOrigin - saved.clock()) < 60_000,
  ]).toEqual([true, Date, true]);
  expect(saved.random()).not.toBe(saved.random());
  expect(await new Promise((resolve) => saved.setTimeout(resolve, 1, 'fired'))).toBe('fired');
});

test('a second installation changes nothing, and a saved class can be extended', () => {
  const current = () => [Date, Date.now, setTimeout, process.hrtime.bigint, crypto.randomUUID];
  const before = current();
  forwardSavedFunctions();
  class Day extends saved.Date {}
  expect([current(), new Day(0) instanceof Day, Day[ORIGINAL], Day.UTC(1970)]).toEqual([before, true, undefined, 0]);
  expect([...forwarders().keys()]).toEqual(expect.arrayContaining(['Date', 'Date.now', 'node:timers.setTimeout']));
});
