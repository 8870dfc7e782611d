import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import * as COMPONENT_TYPES from '../../design/components/index.ts';
import { lossesOf } from '../../explain/facts/data-loss.ts';
import { NodeTerms } from '../../explain/facts/node-terms.ts';
import { Events } from '../../explain/trace/events.ts';
import { exhaustedResources } from '../../explain/trace/overload.ts';
import { ms, run, s } from '../../sim/index.ts';
import { scenarioIn, SMALL_DESIGNS } from '../design/small-designs.ts';

const OVERLOADED = `question: x
duration: 6s
components:
  users: { type: clients, rate: 20/s, calls: { api: { retries: 1, timeout: 300ms } } }
  api: { type: server, threads: 2, calls: [ids, db] }
  ids: { type: server }
  db: { type: sql database, service time: 5ms }
  watch: { type: monitor, calls: api }
faults: [{ slow: db, by: 500x, at: 2s, for: 4s }]
`;

const replicated = (fields, rest = '') => `question: x
duration: 7s
components:
  users: { type: clients, rate: 20/s, reads: 50%, keys: 1000, calls: db }
  db: { type: kv store, replicas: 1, replication lag: 400ms, ${fields} }
${rest}`;

function recorded(design) {
  const result = run(scenarioIn(design), { seed: '1', record: { isLight: true }, traffic: {} });
  const events = new Events(result.trace, result.nodes);
  return { result, events, rows: result.trace.at.map((_, i) => i + 1) };
}

describe('the models of designs @slow', () => {
  const designs = [...Object.values(SMALL_DESIGNS), OVERLOADED];
  let cached;
  const runs = () => (cached ??= designs.map(recorded));

  test('every component type has sentences or notes', () => {
    const speaking = runs().flatMap(({ result: { components, trace }, events, rows }) => {
      const spoken = rows.filter((row) => trace.sentences[row] || events.kind(row) === 'note');
      expect(spoken.filter((row) => !events.isOfDesign(row))).toEqual([]);
      const nodes = new Set(spoken.map((row) => events.node(row)));
      return components
        .filter(({ instances }) => instances.some((node) => nodes.has(node)))
        .map(({ name, owner = name }) => components.find((one) => one.name === owner).type);
    });
    const types = Object.values(COMPONENT_TYPES).map(({ name }) => name);
    expect(types.filter((type) => !speaking.includes(type))).toEqual([]);
  });

  test('sentences have no missing values, and do not change the run', () => {
    for (const [i, { result }] of runs().entries()) {
      expect(Object.values(result.trace.sentences).join('\n')).not.toMatch(/undefined|NaN|\[object/);
      expect(run(scenarioIn(designs[i]), { seed: '1' }).digest).toBe(result.digest);
    }
  });

  test('declared messages have handlers, and declared fields and phases are in the types of the library', () => {
    const folder = new URL('../../models/', import.meta.url);
    const files = readdirSync(folder, { recursive: true }).filter((file) => file.endsWith('.ts'));
    const source = files.map((file) => readFileSync(new URL(file, folder), 'utf8')).join('\n');
    const declared = (kinds) =>
      [...source.matchAll(new RegExp(`\\b(?:${kinds}): \\[('[^\\]]*)\\]`, 'g'))].flatMap(([, list]) =>
        list.match(/\w[\w ]*/g),
      );
    expect(declared('state|hidden|times').filter((name) => !new RegExp(`\\b${name}\\??: `).test(source))).toEqual([]);
    expect(
      declared('leading|changing|activities').filter((name) => !new RegExp(`([?:|]|return) '${name}'`).test(source)),
    ).toEqual([]);
    for (const design of designs) {
      const scenario = scenarioIn(design);
      let world;
      run({ ...scenario, build: (context) => ((world = context.world), scenario.build(context)) }, { seed: '1' });
      for (const { vocabulary, on, flows, optionalFlows } of world.nodes.map(({ actor }) => actor.spec)) {
        const handlers = { ...on, ...flows, ...optionalFlows };
        expect(Object.keys(vocabulary?.messages ?? {}).filter((name) => !(name in handlers))).toEqual([]);
      }
    }
  });

  test('the leaders of different partitions, shards and components are not rivals', () => {
    for (const { events, rows } of [
      ...runs(),
      recorded(replicated('shards: 2', '  api: { type: server, calls: db }').replace('calls: db', 'calls: api')),
    ])
      expect(rows.filter((row) => events.kind(row) === 'phase').flatMap((row) => events.rivalsOf(row))).toEqual([]);
  });

  test('full threads name the component for which they wait', () => {
    const { text } = exhaustedResources(runs().at(-1).result, s(2)).find(({ node }) => node === 'api');
    expect(text).toMatch(/\bdb$/);
  });
});

test('a replica states the age of the oldest write that it lacks', () => {
  const { events, rows } = recorded(replicated('read from: replicas'));
  const missing = [];
  let lagging = 0;
  for (const event of events.all.filter((one) => events.at(one) > s(1)))
    for (const sentence of events.sentencesOf(event)) {
      if (sentence.startsWith('commits')) missing.push(events.at(event));
      if (sentence.startsWith('receives')) missing.shift();
      if (!sentence.startsWith('reads') || events.node(event) !== 'db.2') continue;
      const stated = Number(/([\d.]+) ms behind/.exec(sentence)?.[1] ?? 0) * ms(1);
      expect(Math.abs(events.at(event) - (missing[0] ?? events.at(event)) - stated)).toBeLessThan(ms(1));
      if (stated > 0) lagging++;
    }
  expect(lagging).toBeGreaterThan(10);
  const responses = rows.filter((row) => events.kind(row) === 'deliver' && events.node(row) === 'users');
  for (const row of responses) expect(events.messageName(row)).toMatch(/(read|write) of k\d+/);
});

describe('a write that an asynchronous failover loses', () => {
  const failover = (faults) =>
    recorded(
      replicated(
        'failover policy: no majority, failover: 500ms',
        `faults: [${faults}]\nchecks: { writes: never lost }`,
      ),
    );

  test('is attributed to replication, and not to fsync', () => {
    const [loss] = lossesOf(failover('{ crash: db.1, at: 3s }').result).values();
    expect(loss).toMatchObject({ at: s(3), node: 'db.1', text: expect.stringMatching(/db\.2.*replicated/) });
  });

  test('is dated by the promotion of a rival, and not by a later crash', () => {
    const { result, events, rows } = failover('{ isolate: db.1, at: 3s, for: 3s }, { crash: db.1, at: 5500ms }');
    const [loss] = lossesOf(result).values();
    expect(loss.node).toBe('db.2');
    expect(rows.filter((row) => events.kind(row) === 'phase' && events.rivalsOf(row).length > 0)).toEqual([loss.row]);
  });
});

test('a vocabulary applies to its model, and a custom actor keeps all of its data', () => {
  const vocabulary = { leading: ['chief'], state: ['log'], hidden: ['round'] };
  const model = new NodeTerms('a', { isOfDesign: false, vocabulary });
  const custom = new NodeTerms('b');
  const value = { round: 3, readyAt: s(15) };
  expect([model.shown(value, []), custom.shown(value, [])]).toEqual([{ readyAt: '15s' }, value]);
  expect([model.matters(['log', 1]), model.matters(['peers']), custom.matters(['guard'])]).toEqual([true, false, true]);
  expect([model.rankOf('chief'), model.rankOf('leader'), custom.rankOf('leader')]).toEqual([
    'leading',
    'ordinary',
    'leading',
  ]);
});
