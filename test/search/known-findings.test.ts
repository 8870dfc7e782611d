import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseKnownFile } from '../../harness/load/known-file.ts';
import { originText, withoutText } from '../../reports/search/finding-text.ts';
import { searchJunit } from '../../reports/search/formats.ts';
import { withMismatches } from '../../sim/search/known/mismatch.ts';
import { acceptanceOf, knownFileText, knownOccurrence } from '../../reports/search/known-texts.ts';
import { searchMarkdown, searchPage, searchText } from '../../reports/index.ts';
import {
  always,
  ConfigError,
  coverageOf,
  defineActor,
  defineScenario,
  explore,
  holds,
  investigate,
  mergeSummaries,
  ms,
  parseSchedule,
  profileNamed,
  run,
  SearchSpace,
  unexercised,
  withId,
  type ExploreOptions,
  type Finding,
  type KnownFinding,
  type RunView,
  type Scenario,
  type SearchSummary,
} from '../../sim/index.ts';
import { matches, parseFaultPattern, patternsOf } from '../../sim/search/known/fault-pattern.ts';
import { selectKnown } from '../../sim/search/known/select.ts';
import { triaged } from '../../sim/search/known/triage.ts';
import { Findings } from '../../sim/search/results/findings.ts';
import { outcomeFrom } from '../../sim/search/coverage/outcome.ts';
import { investigateFailure } from '../../sim/search/tasks.ts';
import { TrialRuns } from '../../sim/search/trials/trial-runs.ts';

const CHECK = 'no job runs twice';
const is = (view: RunView, id: string, ...statuses: string[]): boolean => statuses.includes(view.node(id).status);
const down = (view: RunView, id: string): boolean => is(view, id, 'crashed', 'restarting');

/** `bad` says when the one check is violated. With `throws`, the restart of that node ends the run with an error. */
const system = (bad: (view: RunView) => boolean, throws = ''): Scenario =>
  defineScenario({
    name: 'jobs',
    question: 'Does each job run once?',
    duration: '4s',
    recovery: false,
    build({ world }) {
      for (const id of ['api', 'db', 'worker-1', 'worker-2']) {
        const actor = defineActor<object, Record<never, never>>({
          role: 'server',
          init: () => ({}),
          start(_state, ctx) {
            if (id === throws && world.now > 0) throw new Error('no state');
            ctx.setTimer('tick', ms(200));
          },
          timers: { tick: (_state, ctx) => ctx.setTimer('tick', ms(200)) },
        });
        world.node(id, { actor });
      }
      return {};
    },
    checks: () => [always(CHECK, (view) => !bad(view) || 'a job ran twice')],
    expect: holds(),
  });

/** Two bugs violate the check in the same way: one needs a crash of the database, and one a crash of a worker. */
const twoBugs = system((view) => ['db', 'worker-1', 'worker-2'].some((id) => down(view, id)));
const oneBug = system((view) => down(view, 'db'));

function search(scenario: Scenario, options: Partial<ExploreOptions> = {}): SearchSummary {
  const events = explore(scenario, { seed: 'a', profile: profileNamed('crashes'), count: 16, ...options });
  for (let step = events.next(); ; step = events.next()) if (step.done === true) return step.value;
}

const entry = (...faults: string[]): KnownFinding => ({ scenario: 'jobs', check: CHECK, faults, reason: 'T-1' });
const triggersOf = ({ findings }: SearchSummary) =>
  findings.flatMap(({ identities = [] }) => identities.map(({ faults }) => faults?.join(' + ')));
const pasted = (summary: SearchSummary, finding: Finding): KnownFinding[] =>
  parseKnownFile(acceptanceOf([finding], summary)!.lines.join('\n').replaceAll('reason: ""', 'reason: T-1'), 'f')
    .entries;

const crash = (node: string, at = '1s') => ({ kind: 'crash', node, at, for: '500ms' });

/** Triages one schedule, and investigates its first new failure. */
function triage(scenario: Scenario, faults: object[], known: KnownFinding[], minimiseRuns = 30) {
  const space = new SearchSpace(scenario, { seed: 'a', profile: profileNamed('crashes') });
  const trial = { seed: 'a/0', params: {}, faults: parseSchedule(faults) };
  const runs = new TrialRuns(scenario);
  const drawn = outcomeFrom(1, trial, runs.of(trial), false);
  const outcome = triaged(drawn, space, runs, known);
  const [property] = outcome.violated;
  const request = { index: 1, property, schedule: drawn.schedule, minimiseRuns, futures: 0 };
  const { finding } = property ? investigateFailure(space, request, { known }) : {};
  return { known: outcome.known, property, finding, needs: finding?.identities?.[0]?.faults, runs: runs.count };
}

describe('a search of actors', () => {
  test.each([30, 0])(
    'accepts the entry that it has printed with a budget of %d, under other seeds too @slow',
    (budget) => {
      const first = search(oneBug, { minimiseRuns: budget, bail: true });
      const known = pasted(first, first.findings[0]!);
      expect(known).toEqual([{ ...entry('crash on db'), violation: 'a job ran twice' }]);
      for (const seed of ['a', 'b']) {
        const summary = search(oneBug, { seed, known, bail: true });
        expect(summary).toMatchObject({ schedules: 16, violated: 0, findings: [] });
        expect(summary.known!.schedules).toBe(search(oneBug, { seed, minimiseRuns: 0 }).violated);
        expect(summary.held + summary.known!.schedules).toBe(16);
      }
    },
  );

  test('reports the other cause of the check, until that is accepted too @slow', () => {
    const db = entry('crash on db');
    const worker = entry('crash on worker');
    expect(triggersOf(search(twoBugs, { known: [db] }))).toEqual(['crash on worker']);
    expect(triggersOf(search(twoBugs, { known: [worker], minimiseRuns: 0 }))).toEqual(['crash on db']);
    expect(search(twoBugs, { known: [db, worker] })).toMatchObject({ violated: 0, findings: [] });
  });

  test('reports failures that need different kinds of crash as one finding, because one entry accepts them', () => {
    const space = new SearchSpace(oneBug, { seed: 'a', profile: profileNamed('crashes') });
    const findings = new Findings({ nodes: space.nemesis.topology.nodes, minimised: true });
    const kill = { ...crash('db'), kind: 'kill' };
    for (const [index, fault] of [crash('db'), kill, kill, crash('db')].entries()) {
      const trial = { seed: `a/${index}`, params: {}, faults: parseSchedule([fault]) };
      const outcome = outcomeFrom(index, trial, new TrialRuns(oneBug).of(trial), false);
      findings.add(outcome);
      for (const wanted of findings.wanted(1, false))
        findings.answer(wanted, investigate(space, outcome, CHECK, { minimiseRuns: 1 }));
    }
    expect(new Set(findings.examined.map(({ finding }) => finding!.signature)).size).toBe(2);
    expect(findings.found).toMatchObject([{ count: 4, identities: [{ faults: ['crash on db'] }] }]);
  });

  test('qualifies the count of a finding only if it needs no fault', () => {
    const race = system((view) => view.now > ms(3_000));
    const [faultless, crashed] = [race, oneBug].map((one) => search(one, { count: 8, minimiseRuns: 10 }).findings[0]!);
    expect(originText({ ...faultless!, count: 8 })).not.toBe(originText({ ...crashed!, count: 8 }));
    expect(originText({ ...faultless!, count: 1 })).toBe(originText({ ...crashed!, count: 1 }));
  });

  test('accepts nothing for an entry of another scenario, check or kind of violation', () => {
    const db = entry('crash on db');
    const known = [
      { ...db, scenario: 'other' },
      { ...db, check: 'other' },
      { ...db, violation: 'other' },
    ];
    const summary = search(oneBug, { known, minimiseRuns: 0 });
    expect(summary.findings).toHaveLength(1);
    expect(summary.known!.entries.map(({ count }) => count)).toEqual([0, 0]);
  });

  test('adds the counts of shards, and rejects shards with other entries @slow', () => {
    const known = [entry('crash on db')];
    const [even, odd] = [0, 1].map((from) => search(oneBug, { known, from, step: 2, count: 8 }));
    expect(mergeSummaries(even!, odd!).known).toEqual(search(oneBug, { known }).known);
    expect(() => mergeSummaries(even!, search(oneBug, { count: 0 }))).toThrow(ConfigError);
  });

  test('shows reasons, unused entries and new entries in every format, as text', () => {
    const known = [{ ...entry('crash on db'), reason: 'waits for <b>T-7' }, entry('clock-step on api')];
    const summary = search(twoBugs, { known });
    const report = { summary, findings: summary.findings.map((finding) => ({ finding, replayCommand: 'replay' })) };
    const page = searchPage(report, { style: '' });
    const junit = searchJunit(report);
    for (const text of [searchText(report), searchMarkdown(report), junit, page])
      for (const part of ['T-7', 'did not occur in 16 schedules', 'faults: [crash on worker]'])
        expect(text).toContain(part);
    expect(page + junit).not.toContain('<b>');
    expect(junit.match(/<skipped/g)).toHaveLength(1);
    expect(searchJunit({ summary: search(oneBug, { known }), findings: [] })).not.toContain('<failure');
  });
});

describe('a misspelt entry', () => {
  const db = entry('crash on db');
  const linesOf = (summary: SearchSummary) =>
    withMismatches(summary).known!.entries.map((one) => knownOccurrence(one, summary));
  const few = { count: 6, minimiseRuns: 0 };

  test('is told from one that did not occur, by its check or its violation', () => {
    const long = `${CHECK}, even if the database restarts while a worker holds its lease`;
    const checks = () => [
      withId(
        'once',
        always(long, (view) => !down(view, 'db') || 'a job ran twice'),
      ),
    ];
    const known = [
      { ...db, check: long.replace('lease', 'laese') },
      { ...db, check: 'onse' },
      { ...db, check: 'once', violation: 'a job ran twise' },
      { ...db, check: 'latency is low' },
      { ...db, check: 'once', violation: 'the queue is empty' },
      { ...entry('clock-step on api'), check: long, violation: 'a job ran twice' },
      { ...db, check: 'the run ends without an error: Error: no state' },
    ];
    const lines = linesOf(search({ ...oneBug, checks }, { ...few, known }));
    const suggestions = lines.map((line) => /did you mean "(.*)"/.exec(line)?.[1]);
    expect(suggestions.filter(Boolean)).toEqual([long, 'once', 'a job ran twice']);
    expect(lines.map((line) => line.includes('did not occur'))).toEqual([false, false, false, false, true, true, true]);
  });

  test.each(['crash on dv', 'partition between worker-1 and dv'])('is rejected for the place of %s', (fault) => {
    const known = [{ ...entry('crash on dv'), scenario: 'other' }, entry('crash on worker', fault)];
    const error = { field: 'explore.known[1]: faults', message: expect.stringContaining('"db"?') };
    expect(() => search(oneBug, { known })).toThrow(expect.objectContaining(error));
  });

  test('is only flagged if other parameters may create its place', () => {
    const nodes = [{ id: 'db', role: 'server', zone: 'z', region: 'r' }];
    const scenario = { name: 'jobs', params: { replicas: {} } } as unknown as Scenario;
    const known = selectKnown([entry('crash on db2'), db], scenario, nodes, String);
    const lines = linesOf({ ...search(oneBug, { count: 0 }), known });
    expect(lines).toEqual([expect.stringContaining('"db"?'), expect.stringContaining('did not occur')]);
  });

  test('is counted if it is for another scenario', () => {
    const known = ['checkout', 'jbos'].map((scenario) => ({ ...db, scenario }));
    const summary = search(oneBug, { count: 0, known });
    expect(summary.known).toMatchObject({ entries: [], ignored: { count: 2, similar: 'jbos' } });
    expect(knownFileText(summary.known!)).toContain('jbos');
    expect(search(oneBug, { count: 0, known: known.slice(0, 1) }).known!.ignored).toEqual({ count: 1 });
  });
});

describe('one schedule', () => {
  const known = [entry('crash on db')];

  test('with the known trigger and a harmless fault costs one more run', () => {
    expect(triage(oneBug, [crash('api'), crash('db')], known)).toMatchObject({
      known: [0],
      property: undefined,
      runs: 2,
    });
  });

  test.each([30, 0])('with the known trigger and a new one is reported without the known one (budget %d)', (budget) => {
    const { finding, needs } = triage(twoBugs, [crash('db'), crash('worker-2', '2s')], known, budget);
    expect(needs).toEqual(['crash on worker']);
    expect(finding!.repro!.schedule).toMatchObject([{ node: 'worker-2' }]);
  });

  test('is not written off if a single fault has both triggers', () => {
    const both = { kind: 'correlated', nodes: ['db', 'worker-1'], mode: 'crash', stagger: 0, at: '1s', for: '1s' };
    expect(triage(twoBugs, [both], known).needs).toEqual(['crash on worker']);
    expect(triage(oneBug, [both], known).known).toEqual([0]);
  });

  test('is new if it needs only one of the two faults of an entry', () => {
    const two = [entry('crash on api', 'crash on db')];
    const faults = [crash('api'), crash('db')];
    expect(triage(oneBug, faults, two).needs).toEqual(['crash on db']);
    const needsBoth = system((view) => down(view, 'api') && down(view, 'db'));
    expect(triage(needsBoth, faults, two)).toMatchObject({ known: [0], property: undefined });
  });

  test('with a crash matches the entry for a pause only if a pause is enough', () => {
    const paused = [entry('pause on db')];
    const stalls = system((view) => down(view, 'db') || is(view, 'db', 'paused'));
    expect(triage(stalls, [crash('db')], []).needs).toEqual(['pause on db']);
    expect(triage(stalls, [crash('db')], paused).known).toEqual([0]);
    expect(triage(oneBug, [crash('db')], paused).needs).toEqual(['crash on db']);
  });

  test('shows the violation that a known error has masked by ending the run', () => {
    const fragile = system((view) => down(view, 'db'), 'api');
    const faults = [crash('api'), crash('db', '2s')];
    const { identities } = triage(fragile, faults, []).finding!;
    const masking = { ...identities![0]!, scenario: 'jobs', reason: 'T-2' };
    expect(triage(fragile, faults, [masking])).toMatchObject({ known: [0], property: CHECK, needs: ['crash on db'] });
  });

  test('says whether the different failure without its fault is known', () => {
    const late = always('late', (view) => view.now < ms(3_000));
    const both = { ...oneBug, checks: () => [always(CHECK, (view) => !down(view, 'db')), late] };
    const rows = [[], [{ ...entry(), check: 'late' }], [entry('crash on api')]].map(
      (entries) => triage(both, [crash('db')], entries).finding!.necessity[0]!,
    );
    expect(rows.map(({ without }) => without)).toEqual(Array(3).fill('other failure'));
    expect(rows.map(({ isKnown }) => isKnown)).toEqual([undefined, true, false]);
    expect(new Set(rows.map(withoutText)).size).toBe(3);
  });

  test('that needs no fault is reported without any, also without shrinking', () => {
    const race = system((view) => view.now > ms(3_000));
    const { finding, needs } = triage(race, [crash('api'), crash('db')], [], 0);
    expect(finding).toMatchObject({ schedule: [], repro: { schedule: [] } });
    expect(needs).toEqual([]);
    expect(triage(race, [crash('db')], [entry()]).known).toEqual([0]);
    expect(triage(oneBug, [crash('db')], [entry()]).needs).toEqual(['crash on db']);
    expect(triage(oneBug, [crash('api'), crash('db')], [], 0).finding!.schedule).toHaveLength(2);
  });

  test.each(['crash', 'pause'] as const)('with a correlated %s covers that family, and not the other', (mode) => {
    const faults = parseSchedule([{ kind: 'correlated', nodes: ['api', 'db'], mode, stagger: 0, at: '1s', for: '1s' }]);
    const gaps = unexercised(coverageOf(run(oneBug, { seed: 'a', faults })), { server: ['crash', 'pause', 'zone'] });
    const running = gaps.filter(({ phase }) => !['crashed', 'restarting', 'paused'].includes(phase));
    expect(running.map(({ family }) => family)).toEqual([mode === 'crash' ? 'pause' : 'crash']);
  });
});

describe('fault patterns', () => {
  const nodes = ['api-1', 'api-2', 'db', 'cache'].map((id) => ({ id, role: 'server', zone: id, region: 'r' }));
  const link = { from: ['db'], to: ['api-2'] };

  test.each([
    [{ kind: 'kill', node: 'api-2' }, 'crash on api', 'crash on db'],
    [{ kind: 'zone-outage', zone: 'db', mode: 'crash' }, 'crash on db', 'partition on db'],
    [{ kind: 'zone-outage', zone: 'db', mode: 'isolate' }, 'partition on db', 'crash'],
    [{ kind: 'partition', groups: [['db'], ['*']] }, 'partition on db', 'partition between api and cache'],
    [{ kind: 'isolate', node: 'db' }, 'partition on db', 'any delay'],
    [{ kind: 'clog', ...link }, 'link-delay between api and db', 'loss'],
    [{ kind: 'split-writes', reset: true, ...link }, 'connection-reset between api and db', 'any fault on cache'],
    [{ kind: 'split-writes', ...link }, 'split-writes between api and db', 'connection-reset'],
    [{ kind: 'loss', from: '*', to: '*', probability: 0.5 }, 'loss', 'partition'],
  ])('describe %j', (data, own, other) => {
    const faults = parseSchedule([{ ...data, at: '1s', for: '1s' }]);
    expect(patternsOf(faults, nodes)).toEqual([own]);
    expect([own, other].map((text) => matches(parseFaultPattern(text, 'f'), faults[0]!, nodes))).toEqual([true, false]);
  });
});

describe('the file', () => {
  const good = '- scenario: jobs\n  check: no job runs twice\n  faults: [crash on db]\n  reason: T-1\n';

  test('gives the same entries with a BOM, other line ends, or indented pasted lines', () => {
    for (const text of [good, `\ufeff${good}`, good.replaceAll('\n', '\r\n'), good.replaceAll('\n', '\r')])
      expect(parseKnownFile(text, 'f').entries).toEqual([entry('crash on db')]);
    const line = `     - { scenario: jobs, check: ${CHECK}, faults: [], reason: T-1 } # later`;
    expect(parseKnownFile(`${good}${line}\n${good}`, 'f').entries).toHaveLength(3);
    expect(parseKnownFile('# none yet\n', 'f').entries).toEqual([]);
  });

  test.each([
    ['  reason: T-1\n', '', 'f:5: reason'],
    ['T-1', '" "', 'f:5: reason'],
    ['reason', 'reasons', 'f:5'],
    ['crash on', 'crahs on', 'f:5: faults'],
    ['crash on db', 'crash at db', 'f:5: faults'],
    ['[crash on db]', '', 'f:5: faults'],
    ['scenario: jobs', 'scenario:', 'f:5: scenario'],
    ['scenario: jobs', 'scenario: jobs.yaml', 'f:5: scenario'],
  ])('names the entry in which %j is %j', (from, to, field) => {
    expect(() => parseKnownFile(good + good.replace(from, to), 'f')).toThrow(expect.objectContaining({ field }));
  });

  test('reads back every entry that a search prints', async () => {
    const text = fc
      .array(fc.integer({ min: 0, max: 0x2fff }), { minLength: 1 })
      .map((codes) => String.fromCodePoint(...codes))
      .filter((one) => one.trim() === one);
    const name = fc.oneof(text, fc.constantFrom('null', 'True', '1e3', 'a: b', 'a #b', '- a', 'a, b}', 'x\u202ey'));
    const property = fc.property(name, name, (check, violation) => {
      const finding = { identities: [{ check, violation, faults: [] }] } as unknown as Finding;
      expect(pasted({ scenario: '404' } as SearchSummary, finding)).toEqual([
        { scenario: '404', check, violation, faults: [], reason: 'T-1' },
      ]);
    });
    await fc.assert(property, { seed: 70, numRuns: 100 });
  });

  test('is either read or rejected with a ConfigError after any edit @slow', async () => {
    const property = fc.property(fc.nat(good.length), fc.nat(12), fc.string(), (at, length, inserted) => {
      try {
        for (const { reason } of parseKnownFile(good.slice(0, at) + inserted + good.slice(at + length), 'f').entries)
          expect(reason).not.toBe('');
      } catch (error) {
        expect(error).toBeInstanceOf(ConfigError);
      }
    });
    await fc.assert(property, { seed: 70, numRuns: 300 });
  });
});
