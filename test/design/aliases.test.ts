/** Every spelling of a key, a type or a value gives the same design and the same run. */
import { describe, expect, test } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { ConfigError, parseRepro, readParams, replay, reproOf, run } from '../../sim/index.ts';
import type { Field } from '../../design/core/field.ts';
import { findTerm, plainName, type Term } from '../../design/core/terms.ts';
import { CALL_OPTIONS } from '../../design/framework/calls.ts';
import { designSchema, parseDesign, scenarioOf } from '../../design/index.ts';
import { CHECK_TYPES } from '../../design/language/check-types.ts';
import { COMPONENT_TYPES, fieldsOfType } from '../../design/language/component-types.ts';
import { FAULT_TYPES, fieldsOfFault } from '../../design/language/fault-types.ts';
import { SECTIONS, TOP_LEVEL_FIELDS, TYPE, VIOLATED } from '../../design/language/top-level.ts';
import { designIn, problemPlaces, scenarioIn, SMALL_DESIGNS } from './small-designs.ts';
import { oneIn } from '../support/one-in.ts';

type Data = Record<string, unknown>;

/** The stored key of a renamed term is its old spelling, which the migration must know. */
const spellingsOf = (term: Term): readonly string[] => [...new Set([term.name, term.key, ...term.synonyms])];

const FIELD_TABLES: readonly (readonly Field[])[] = [
  CALL_OPTIONS,
  CHECK_TYPES,
  ...COMPONENT_TYPES.map(fieldsOfType),
  ...FAULT_TYPES.map(fieldsOfFault),
];
const TABLES: readonly (readonly Term[])[] = [
  [...TOP_LEVEL_FIELDS, ...SECTIONS],
  COMPONENT_TYPES,
  FAULT_TYPES,
  ...FIELD_TABLES,
  ...FIELD_TABLES.flat().map(({ type }) => type.choices ?? []),
];

test('spellings are normalised, and unique within their table', () => {
  for (const spellings of TABLES.map((terms) => terms.flatMap(spellingsOf))) {
    expect([...new Set(spellings.map(plainName))]).toEqual(spellings);
  }
});

test('every default is a valid value', () => {
  const invalid = FIELD_TABLES.flat().filter((one) => one.default !== undefined && one.fallback === undefined);
  expect(invalid).toEqual([]);
});

/** Rewrites a design so that every term has its `nth` spelling, or its last one if it has fewer. */
function respell(source: string, nth: number): string {
  const spell = (term: Term): string => spellingsOf(term)[nth] ?? (spellingsOf(term).at(-1) as string);
  const keys = (data: Data, terms: readonly Term[]): Data =>
    Object.fromEntries(
      Object.entries(data).map(([key, value]) => {
        const term = findTerm(terms, key);
        const choice = findTerm((term as Field | undefined)?.type?.choices ?? [], String(value));
        return [term === undefined ? key : spell(term), choice === undefined ? value : spell(choice)];
      }),
    );
  const each = (data: unknown, change: (value: Data) => Data): Data =>
    Object.fromEntries(Object.entries(data as Data).map(([name, value]) => [name, change(value as Data)]));
  const {
    components,
    faults = [],
    checks = {},
    ...rest
  } = parse(source) as { components: Data; faults?: Data[]; checks?: Data };
  const typed = each(components, ({ type: written, calls, ...fields }) => {
    const type = findTerm(COMPONENT_TYPES, String(written))!;
    const hasOptions = typeof calls === 'object' && !Array.isArray(calls);
    const callees = hasOptions ? each(calls, (options) => keys(options, CALL_OPTIONS)) : calls;
    const synonyms = type.synonyms.filter((one) => !type.presets?.some(({ name }) => name === one));
    return { [spell(TYPE)]: spell({ ...type, synonyms }), ...keys(fields, fieldsOfType(type)), calls: callees };
  });
  const respelled = faults.map((fault) => keys(fault, fieldsOfFault(findTerm(FAULT_TYPES, Object.keys(fault)[0]!)!)));
  const design = { ...rest, components: typed, faults: respelled, checks: keys(checks, CHECK_TYPES) };
  return stringify(keys(design, [...TOP_LEVEL_FIELDS, ...SECTIONS]));
}

const SPELLINGS = Array.from(
  { length: Math.max(...TABLES.flat().map((term) => spellingsOf(term).length)) },
  (_, i) => i,
);

oneIn(3, Object.entries(SMALL_DESIGNS))('%s has the same digest in every spelling @slow', (_name, source) => {
  const digestOf = (text: string): string => run(scenarioIn(text), { seed: '1' }).digest;
  const texts = SPELLINGS.map((nth) => respell(source, nth));
  expect(texts[0]).toContain('components:');
  expect(texts[1]).toContain('parts:');
  expect(new Set(texts.map(digestOf))).toEqual(new Set([digestOf(source)]));
});

const SAMPLES = [
  '2',
  '2s',
  '5%',
  '5/s',
  '2x',
  'yes',
  '1, sync',
  'after 2 failures for 1s',
  '1 MB/s',
  'p99 < 1s',
  'goodput > 1',
  '2x for 1s',
  '1Mi',
  { max: 2 },
  { search: {} },
  { sends: 'a' },
  'a',
  'a -> b',
  'timeouts',
  [
    ['a', 'b'],
    ['c', 'd'],
  ],
  1,
];

/** Expects the same parsed design for every spelling of a field and of its values. A run depends only on the parsed design. */
function expectSameDesigns(field: Field, designWith: (entry: Data) => Data): void {
  const parsed = (key: string, value: unknown): unknown => {
    const {
      places: _,
      ambiguous: _warnings,
      ...design
    } = parseDesign(stringify({ question: 'x', ...designWith({ [key]: value }) }), 'x').design;
    return design;
  };
  const samples = field.type.choices?.map(spellingsOf) ?? [
    [SAMPLES.find((one) => field.type.parse(one) !== undefined)],
  ];
  for (const values of samples) {
    const preferred = parsed(field.name, values[0]);
    expect(preferred).not.toEqual(parsed(field.name, [{}]));
    for (const key of spellingsOf(field)) for (const value of values) expect(parsed(key, value)).toEqual(preferred);
  }
}

describe('every spelling gives the same design', () => {
  const server = { a: { type: 'server' } };

  test.each(COMPONENT_TYPES)('for the fields of $name @slow', (type) => {
    for (const field of fieldsOfType(type))
      expectSameDesigns(field, (entry) => ({ components: { a: { type: type.name, ...entry } } }));
  });

  test('for call options and checks', () => {
    for (const field of CALL_OPTIONS)
      expectSameDesigns(field, (b) => ({ components: { a: { type: 'server', calls: { b } } } }));
    for (const field of CHECK_TYPES) expectSameDesigns(field, (checks) => ({ components: server, checks }));
  });

  test('for faults @slow', () => {
    for (const type of FAULT_TYPES) {
      const [target, ...fields] = fieldsOfFault(type);
      expectSameDesigns(target!, (entry) => ({ components: server, faults: [entry] }));
      for (const field of fields)
        expectSameDesigns(field, (entry) => ({ components: server, faults: [{ [type.name]: 'a', ...entry }] }));
    }
  });

  test.each(spellingsOf(VIOLATED))('for `expect: { %s }`', (key) => {
    expect(designIn(`${site()}checks: { latency: p99 < 1s }\nexpect: { ${key}: latency }`).broken).toEqual(['latency']);
  });

  test.each(['p99.9 <= 250ms', 'p99.9 < 250ms', 'P99.9<=250 ms'])('for `latency: %s`', (target) => {
    const checksOf = (latency: string): unknown =>
      designIn(`${site()}checks: { latency: ${latency} for users }`).checks;
    expect(checksOf(target)).toEqual(checksOf('99.9% within 250ms'));
  });

  test.each(['rate: 20 rps', 'rate: 20qps', 'rps: 20', 'qps: 20/s'])('for `%s`', (rate) => {
    expect(designIn(site().replace('rate: 20/s', rate)).components).toEqual(designIn(site()).components);
  });
});

function site(fields = 'instances: 1 | 2'): string {
  return `question: x
duration: 3s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, ${fields} }
`;
}

describe('a parameter', () => {
  test.each([
    ['instances', 'api.instances'],
    ['replicas', 'api.instances'],
    ['copies', 'api.copies'],
  ])('for variants of `%s` is listed as %s, and accepts every spelling', (key, name) => {
    const { params } = scenarioIn(site(`${key}: 1 | 2`));
    expect(Object.keys(params)).toEqual([name]);
    for (const typed of ['api.instances', 'api.copies', 'api.replicas', 'components.api.copies', 'parts.api.instances'])
      expect(readParams(params, { [typed]: 2 })).toEqual({ [name]: '2' });
  });

  test('without variants has its preferred name in results', () => {
    const given = { 'api.work': '2ms', run: '4s', 'promises.latency': 'p99 < 1s', 'users.rps': 5 };
    expect(readParams(scenarioIn(site('cores: 1')).params, given)).toEqual({
      'api.service-time': '2ms',
      'checks.latency': 'p99 < 1s',
      duration: '4s',
      'users.rate': '5/s',
    });
  });

  test('cannot be given in two spellings', () => {
    expect(() => readParams(scenarioIn(site()).params, { 'api.copies': 2, 'api.instances': 2 })).toThrow(ConfigError);
  });

  test('in a stored repro still applies after the file is updated to the preferred keys', () => {
    const result = run(scenarioIn(site('copies: 1 | 2')), { seed: '1', params: { 'api.copies': '2' } });
    const repro = parseRepro(JSON.parse(JSON.stringify(reproOf(result))));
    expect(replay(scenarioIn(site()), repro).outcome).toBe('identical');
  });
});

describe('an error', () => {
  test.each([
    ['instances: 1, copies: 2', '5:38 components.api.copies'],
    ['copies: 0', '5:32 components.api.copies'],
    ['replicas: 0', '5:34 components.api.replicas'],
    ['is: server', '5:24 components.api.is'],
  ])('in `%s` names the key as written', (fields, place) => {
    expect(problemPlaces(site(fields))).toEqual([place]);
  });

  test('names the section as written', () => {
    const source = `${site('cores: 0').replace('components:', 'parts:')}promises: { latency: fast }`;
    expect(problemPlaces(source)).toEqual(['5:31 parts.api.cores', '6:22 promises.latency']);
  });

  test.each([
    [site('replicsa: 2'), 'instances'],
    [site('procesing time: 2ms'), 'service time'],
    [site().replace('type: server', 'type: postgress'), 'sql database'],
    [`${site()}slso: none`, 'checks'],
    [`${site()}faults: [{ rebot: api, at: 1s }]`, 'restart'],
  ])('suggests the preferred name (%#)', (source, name) => {
    expect(parseDesign(source, 'x').problems.map(({ message }) => message)).toEqual([
      expect.stringContaining(`did you mean ${name}?`),
    ]);
  });
});

test.each(['service', 'load balancer'])('a custom type named `%s` takes precedence over the built-in one', (name) => {
  const design = designIn(`${site('with: 1').replace('type: server', `type: ${name}`)}uses: { ${name}: ./own.ts }`);
  expect(design.components[1]).toMatchObject({ is: name, values: { with: 1 } });
  expect(() => run(scenarioOf(design), { seed: '1' })).toThrow(`uses.${name}`);
});

test('the JSON Schema offers preferred names, and accepts the other spellings by pattern', () => {
  const schema = designSchema() as { definitions: { component: { anyOf: Record<string, Data>[] } } };
  for (const [i, type] of COMPONENT_TYPES.entries()) {
    const { properties = {}, patternProperties = {} } = schema.definitions.component.anyOf[i]!;
    expect(Object.keys(properties)).toEqual(['type', 'calls', ...fieldsOfType(type).map(({ name }) => name)]);
    for (const term of [TYPE, ...fieldsOfType(type)])
      for (const alias of term.synonyms) {
        const matches = Object.entries(patternProperties).filter(([pattern]) => new RegExp(pattern).test(alias));
        expect(matches.map(([, value]) => value)).toEqual([properties[term.name]]);
      }
  }
});
