/** Titles, tags and check IDs: their validation, the labels of the bundled scenarios, and the generated reference. */
import { describe, expect, test } from '@jest/globals';
import { ScenarioSearch } from '../../reports/base/scenario-search.ts';
import { groupByTopic } from '../../reports/base/scenario-topics.ts';
import { VOCABULARY } from '../../reports/base/search-words.ts';
import { scenarioGroups, bundledScenarios } from '../../scenarios/index.ts';
import { cataloguePages } from '../../scripts/docs/catalogue.ts';
import { defineScenario, holds, readParams, reproOf, run, type Scenario } from '../../sim/index.ts';

const spec = { name: 'shop', question: 'Does it work?', build: () => ({}), checks: () => [], expect: holds() };
const found = (query: string, among: readonly Scenario[]): string[] =>
  new ScenarioSearch(among, VOCABULARY).find(query).map(({ scenario }) => scenario.name);

describe('defineScenario', () => {
  test('keeps the title and the tags, which are optional', () => {
    expect(defineScenario({ ...spec, title: 'Shop', tags: ['sales'] })).toMatchObject({
      title: 'Shop',
      tags: ['sales'],
    });
    expect(Object.keys(defineScenario(spec))).not.toContain('title');
  });

  test.each([
    ['title', { title: '' }],
    ['title', { title: 'two\nlines' }],
    ['title', { title: 7 }],
    ['explanation', { explanation: ' ' }],
    ['explanation', { explanation: ['Why.'] }],
    ['fixedBy', { fixedBy: 'safe-shop' }],
    ['fixedBy[1]', { fixedBy: ['safe-shop', '../shop'] }],
    ['fixes[0]', { fixes: ['shop'] }],
    ['tags', { tags: 'caching' }],
    ['tags[1]', { tags: ['caching', ' '] }],
    ['tags[0]', { tags: [null] }],
  ])('rejects an invalid %s: %j', (field, labels) => {
    expect(() => defineScenario({ ...spec, ...(labels as object) })).toThrow(
      expect.objectContaining({ field: `scenario shop: ${field}` }),
    );
  });

  test('passes the title, the explanation and the links on to the result', () => {
    const lesson = { title: 'Shop', explanation: 'It sells.', fixedBy: ['safe-shop'], fixes: ['old-shop'] };
    expect(run(defineScenario({ ...spec, ...lesson }), { seed: '1' })).toMatchObject(lesson);
    expect(Object.keys(run(defineScenario(spec), { seed: '1' })).filter((key) => key in lesson)).toEqual([]);
  });

  test('labels change neither the digest nor the repro', () => {
    const canary = bundledScenarios.find(({ name }) => name === 'canary') as Scenario;
    const relabelled = { ...canary, title: 'Other', explanation: 'Other.', fixedBy: ['other'], tags: [] };
    const [before, after] = [canary, relabelled].map((one) => run(one, { seed: '1' }));
    expect(after && reproOf(after)).toEqual(before && reproOf(before));
    expect(after?.digest).toBe(before?.digest);
  });
});

describe('search', () => {
  const own = [
    defineScenario({ ...spec, name: 'rate-limiting', question: 'Is a slow client rejected?' }),
    defineScenario({ ...spec, name: 'gate', title: 'Rate Limiter', tags: ['SLO', 'idempotency key'] }),
    defineScenario({
      ...spec,
      name: 'other',
      question: 'Is it accurate? 缓存穿透',
      explanation: 'One client raises utilisation.',
    }),
  ];

  test.each([
    ['rate limit', ['rate-limiting', 'gate']],
    ['LIMIT-rate', ['rate-limiting', 'gate']],
    ['rate limiter', ['gate', 'rate-limiting']],
    ['throttling', ['rate-limiting', 'gate']],
    ['what is a service level objective', ['gate']],
    ['idempotencykey', ['gate']],
    ['utilization', ['other']],
    ['client', ['rate-limiting']],
    ['rate slow', ['rate-limiting']],
    ['slo', ['gate']],
    ['lim', ['rate-limiting', 'gate']],
    ['idempotency keys', ['gate']],
    ['穿透', ['other']],
    ['rate banana', ['rate-limiting', 'gate']],
    ['why is my client raising the utilisation so much', ['other']],
    ['rate banana cake', []],
    ['(.*', ['rate-limiting', 'gate', 'other']],
  ])('%s finds %j', (query, names) => {
    expect(found(query, own)).toEqual(names);
  });

  test('topics are alphabetical and ignore case, with untagged items last', () => {
    const topics = groupByTopic([[], ['queues'], ['gRPC'], ['Queues', 'x']], (tags) => tags);
    expect(topics.map(({ heading, items }) => [heading, items.length])).toEqual([
      ['gRPC', 1],
      ['Queues', 2],
      ['Other', 1],
    ]);
    expect(groupByTopic([[]], (tags) => tags)).toEqual([{ heading: undefined, items: [[]] }]);
  });
});

describe('the bundled scenarios', () => {
  test('have distinct titles', () => {
    expect(new Set(bundledScenarios.flatMap(({ title }) => title ?? [])).size).toBe(bundledScenarios.length);
  });

  test('have distinct explanations of one to three sentences', () => {
    const sentences = ({ explanation = '' }: Scenario) => explanation.match(/\.( |$)/g)?.length ?? 0;
    expect(bundledScenarios.filter((one) => sentences(one) < 1 || sentences(one) > 3).map(({ name }) => name)).toEqual(
      [],
    );
    expect(new Set(bundledScenarios.map(({ explanation }) => explanation)).size).toBe(bundledScenarios.length);
  });

  test('link each broken variant to a correct one of its design, and back', () => {
    for (const group of scenarioGroups) {
      const correct = group.filter((one) => one.expect(readParams(one.params)).kind === 'holds');
      const broken = group.filter((one) => !correct.includes(one));
      const forwards = group.flatMap(({ name, fixedBy = [] }) => fixedBy.map((fix) => `${name} ${fix}`));
      const backwards = group.flatMap(({ name, fixes = [] }) => fixes.map((failure) => `${failure} ${name}`));
      const possible = broken.flatMap((failure) => correct.map((fix) => `${failure.name} ${fix.name}`));
      expect(forwards.toSorted()).toEqual(backwards.toSorted());
      expect(possible).toEqual(expect.arrayContaining(forwards));
      const unlinked = group.filter(({ fixedBy = [], fixes = [] }) => fixedBy.length + fixes.length === 0);
      if (group.length > 1) expect(unlinked.map(({ name }) => name)).toEqual([]);
    }
  });

  test('have one seed per file, by which the HTML index groups variants', () => {
    expect(new Set(bundledScenarios.map(({ seed }) => seed)).size).toBe(scenarioGroups.length);
  });

  test('the reference lists every scenario with its expected outcome', () => {
    const page = cataloguePages()['docs/reference/scenarios.md'] ?? '';
    expect(bundledScenarios.filter(({ name }) => !page.includes(`\`${name}\` |`))).toEqual([]);
    expect(page).toMatch(
      /`cardinality-explosion` \|.*\| \*\*Broken\*\*: violates \*an alert fires within 2 s of an outage\* \|/,
    );
    expect(page).toMatch(/`cardinality-explosion-label-dropped` \|.*\| \*\*Correct\*\* \|/);
  });
});
