/** Compares the disk with a list of writes, each of which is pending, durable or lost. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { NEVER } from '../../sim/base/time.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

const FILES = ['a', 'b', 'c'];
const FLUSH = 100;

function machine() {
  const world = newWorld();
  const options = { crashKeeps: 'nothing', fsync: { kind: 'constant', value: FLUSH } };
  world.node('n', { actor: runner(function* () {}), disk: options });
  world.start();
  const node = world.named('n');
  const wait = (time) => {
    world.after(time, { fire() {} });
    drive(world, world.now + time);
  };
  return { world, disk: node.disk, wait, begin: (op) => op.begin({ node, opSettled() {} }) };
}

const writes = fc.array(fc.tuple(fc.constantFrom('append', 'appendAllocated', 'journal'), fc.constantFrom(...FILES)));
const flush = fc.record({
  before: writes,
  during: writes,
  files: fc.option(fc.subarray(FILES)),
  blocks: fc.boolean(),
  fault: fc.constantFrom(undefined, undefined, undefined, 'failing', 'lying'),
});

test('a crash keeps exactly the writes that were flushed or written back, and reports the first other one', async () => {
  const property = fc.property(fc.array(flush), fc.constantFrom(NEVER, FLUSH, 3 * FLUSH), (flushes, age) => {
    const { world, disk, wait, begin } = machine();
    disk.writesBackAfter = age;
    const model = [];
    const inState = (wanted) => model.filter(({ state }) => state === wanted);
    const write = ([kind, file]) => {
      disk[kind](file, model.length);
      model.push({ kind, file, value: model.length, at: world.now, state: 'pending' });
    };
    for (const { before, during, files, blocks, fault } of flushes) {
      before.forEach(write);
      disk.faults[fault]?.push({ id: fault, count: 0 });
      const { op, fails = false } = files ? disk.fsyncFiles(files, blocks) : { op: disk.fsync() };
      begin(op);
      for (const one of inState('pending')) {
        const stays = files && (!files.includes(one.file) || (fault === 'failing' && one.kind === 'journal'));
        if (!stays) one.state = fault ?? 'durable';
      }
      during.forEach(write);
      wait(FLUSH);
      disk.faults[fault]?.pop();
      expect(op.succeeded).toBe(fault !== 'failing');
      expect(fails).toBe(files !== null && blocks && fault === 'failing');
      expect(disk.unsynced).toBe(inState('pending').length);
    }
    for (const one of inState('pending')) if (world.now - one.at >= age) one.state = 'durable';
    const { lostSince, diskFaults } = disk.crash();
    expect(lostSince).toBe(model.find(({ state }) => state !== 'durable')?.at ?? NEVER);
    expect(diskFaults.toSorted()).toEqual(['failing', 'lying'].filter((fault) => inState(fault).length > 0));
    for (const name of FILES)
      expect(disk.log(name)).toEqual(inState('durable').flatMap(({ file, value }) => (file === name ? value : [])));
  });
  await fc.assert(property, { numRuns: 200 });
});

test.each([0, 1, 2, 3])('after %i blocking flushes, no write behind the running one survives a crash', (ended) => {
  const { disk, wait, begin } = machine();
  disk.writesBackAfter = 0;
  const values = [0, 1, 2, 3];
  for (const value of values) {
    disk.append('a', value);
    begin(disk.fsyncFiles(['a'], true).op);
  }
  wait(ended * FLUSH + 1);
  expect(disk.crash().lostSince).toBe(ended === 3 ? NEVER : 0);
  expect(disk.log('a')).toEqual(values.slice(0, ended + 1));
});

test('bit rot damages durable records, and spares the page cache', () => {
  const { disk, wait, begin } = machine();
  disk.write('a', 1);
  disk.write('b', 1);
  begin(disk.fsync());
  wait(FLUSH);
  disk.write('b', 2);
  expect(disk.rot('seed', 'rot', 1, { id: 'rot', count: 0 })).toBe(2);
  expect([disk.read('a'), disk.read('b'), disk.damage()]).toEqual([undefined, 2, ['a']]);
  expect(disk.crash()).toEqual({ lostSince: 0, diskFaults: ['rot'] });
});
