/** A module that saves a function of the host after the forwarders are in place gets the simulated one in a run. */
import crypto from 'node:crypto';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { forwardSavedFunctions } from '../../sim/world/host/forwarders.ts';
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
