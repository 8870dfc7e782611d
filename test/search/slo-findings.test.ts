import { describe, expect, test } from '@jest/globals';
import { finding as findingSchema } from '../../harness/search/search-schema.ts';
import { scenarioOf } from '../../design/index.ts';
import { searchMarkdown, searchPage, searchText } from '../../reports/index.ts';
import {
  crash,
  investigate,
  ms,
  parseSchedule,
  pause,
  profileNamed,
  run,
  s,
  schedule,
  SearchSpace,
} from '../../sim/index.ts';
import { Findings } from '../../sim/search/results/findings.ts';
import { outcomeFrom } from '../../sim/search/coverage/outcome.ts';
import { groupFindings } from '../../sim/search/results/summary.ts';
import { emptySummary } from '../support/empty-summary.ts';
import { attempt } from '../../sim/search/trials/trial.ts';
import { parse } from 'valibot';
import { designOf } from '../support/run-design.ts';

/** Searches the given schedules instead of random ones, and returns the findings. */
function findingsOf(lines, schedules) {
  const scenario = scenarioOf(designOf(lines));
  const space = new SearchSpace(scenario, { seed: '1', profile: profileNamed('crashes') });
  space.trial = (index) => ({ seed: '1', params: space.params, faults: schedule(schedules[index]) });
  const findings = new Findings({ nodes: space.nemesis.topology.nodes, minimised: true });
  for (const index of schedules.keys()) {
    const outcome = outcomeFrom(index, space.trial(index), attempt(scenario, space.trial(index)), false);
    findings.add(outcome);
    for (let [next] = findings.wanted(1, false); next !== undefined; [next] = findings.wanted(1, false))
      findings.answer(next, investigate(space, outcome, next.property));
  }
  return { scenario, found: findings.found };
}

const long = { at: s(2), for: s(3) };

describe('a design with one database and two web servers', () => {
  const lines = {
    seconds: 8,
    parts: [
      'users: { type: clients, rate: 15/s, calls: web }',
      'web: { type: server, instances: 2, calls: db }',
      'db: { type: server }',
    ],
    promises: ['latency: { users: 95% within 100ms }'],
  };
  const schedules = [
    [pause({ node: 'db', ...long })],
    [crash({ node: 'db', ...long })],
    [pause({ node: 'web.1', ...long })],
  ];
  let shared;
  const searched = () => (shared ??= findingsOf(lines, schedules));

  test('reports the database once, as a single point of failure, after the other findings @slow', () => {
    const { found } = searched();
    expect(found.map(({ singlePointOfFailure, count }) => [singlePointOfFailure, count])).toEqual([
      [undefined, 1],
      ['db', 2],
    ]);
    expect(found[1].triggers.flatMap(({ causes }) => causes).sort()).toEqual(['crash on db', 'pause on db']);
  });

  test('shrinks to about the shortest fault that violates the SLO at full load @slow', () => {
    const { scenario, found } = searched();
    for (const { repro, seed, schedule: shrunk, recovery } of found) {
      expect([repro.limited, repro.noise, recovery.status]).toEqual([undefined, undefined, 'recovered']);
      const [fault] = parseSchedule(shrunk);
      const statusWith = (length) => run(scenario, { seed, faults: [{ ...fault, for: Math.round(length) }] }).status;
      expect([statusWith(fault.for), statusWith(0.8 * fault.for)]).toEqual(['violated', 'held']);
    }
  });

  test('merges shards in any order, and stores what it found', () => {
    const [, whole] = searched().found;
    const parts = whole.triggers.map((one, index) => ({ ...whole, ...one, index, count: 1, triggers: [one] }));
    expect(groupFindings(parts)).toEqual(groupFindings(parts.toReversed()));
    expect(groupFindings(parts)).toMatchObject([{ count: 2, triggers: whole.triggers, severity: whole.severity }]);
    expect(parse(findingSchema, JSON.parse(JSON.stringify(whole)))).toEqual(whole);
  });

  test('lists the other triggers in every report', () => {
    const { scenario, found } = searched();
    const summary = { ...emptySummary(scenario, '1', {}, [profileNamed('crashes')]), findings: found };
    const entry = { summary, findings: found.map((finding) => ({ finding, replayCommand: '' })) };
    expect(searchText(entry)).toMatch(/^ +db +crash, /m);
    for (const text of [searchMarkdown(entry), searchPage(entry, { style: '' })])
      for (const { texts } of found[1].triggers) expect(text).toContain(texts[0]);
  });
});

describe('a server at 75 % utilisation whose clients retry', () => {
  const lines = (rate) => ({
    seconds: 12,
    parts: [
      `app: { type: clients, rate: ${rate}, calls: { db: { timeout: 1s, retries: 2, backoff: 1ms } } }`,
      'db: { type: server, service time: 50ms }',
    ],
    promises: ['latency: 90% within 1s'],
  });

  test('ranks the fault from which it does not recover first, and keeps it metastable while shrinking @slow', () => {
    const { found } = findingsOf(lines('14/s'), [[pause({ node: 'db', ...long })]]);
    expect(found).toMatchObject([{ way: 'not recovered', recovery: { status: 'not recovered' } }]);
    expect(found[0].singlePointOfFailure).toBeUndefined();
    expect(found[0].severity.durationUs).toBeLessThan(s(2));
    const milder = { ...found[0], signature: 'b', index: -1, recovery: { status: 'recovered', timeUs: 0 } };
    milder.severity = { ...milder.severity, durationUs: 1 };
    expect(groupFindings([milder, ...found])).toEqual([found[0], milder]);
  });

  test('does not blame a fault for a collapse under its own load', () => {
    const { found } = findingsOf(lines('[8/s, 30/s from 4s]'), [[pause({ node: 'db', at: s(3), for: ms(100) })]]);
    expect(found.map(({ schedule: shrunk, recovery }) => [shrunk, recovery])).toEqual([[[], undefined]]);
  });
});
