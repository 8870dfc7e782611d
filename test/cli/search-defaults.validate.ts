/** Searches of larger systems without a flag give a short answer. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { checksOf, searchIn } from '../support/search-command.ts';
import { temporaryFolders } from '../support/folders.ts';

const folder = temporaryFolders('search');

function search(line) {
  const searched = searchIn(folder(), line);
  expect([searched.status, searched.file.stoppedEarly]).toEqual([1, true]);
  expect(searched.lines).toBeLessThanOrEqual(150);
  return searched;
}

test('the split brain is one failure of three checks', () => {
  const { groups } = search('split-brain');
  expect(groups.filter(({ impact }) => impact === 'safety').map(checksOf)).toEqual([
    ['linearizable register', 'no acknowledged write is lost', 'one leader per term'],
  ]);
});

test('the URL shortener has stale reads, and one table of SLO misses', () => {
  const { groups } = search('url-shortener -p links.read-from=primary');
  expect(groups.map(({ impact }) => impact)).toEqual(['safety', 'slo']);
  expect(groups[1].findings.filter(({ minimising }) => !minimising.isTriggerOnly)).toHaveLength(1);
});

test('with more schedules, it has stale reads from its database and its cache, and an outage', () => {
  const { groups } = searchIn(folder(), 'url-shortener -p links.read-from=primary --schedules 120');
  expect(groups.map(({ impact }) => impact)).toEqual(['safety', 'outage', 'slo']);
  const triggers = groups[0].findings.map(({ targets }) => targets.map(({ component }) => component).join());
  expect(triggers).toEqual(expect.arrayContaining(['links', 'api,redis']));
});

test('an asynchronous failover is one failure, with a hint, and only its own faults are its targets', () => {
  const { groups, stdout } = search(`${resolve('test/fixtures/designs/search-shop.yaml')} --seed 53d86c15`);
  const losses = groups.filter(({ example }) => example.property === 'writes');
  expect(losses.map(({ example }) => example.schedule.length)).toEqual([1]);
  expect(losses[0].example.targets.map(({ component }) => component)).toEqual(['db']);
  expect(stdout).toContain('replicas: 1, semi-sync');
  expect(stdout).not.toMatch(/^ +(\w+, )*users +(partition|bandwidth)/m);
});

test('nine of ten schedules of a design with only a recovery check evaluate it', () => {
  const { file } = search(resolve('test/fixtures/designs/checkout.yaml'));
  expect(file.held + file.violated).toBeGreaterThanOrEqual(0.9 * file.schedules);
});
