/** Generates the reference page of the YAML language from the tables that the parser uses. */
import { defaultText, type Field } from '../../design/core/field.ts';
import { laterLimit, steppedLimit } from '../../design/core/rate-limits.ts';
import { rateSchedule } from '../../design/core/rate-schedule.ts';
import { isNamedRecords, isRecordType } from '../../design/core/record-types.ts';
import { specialValues } from '../../design/core/special-values.ts';
import { namesOf, type Term } from '../../design/core/terms.ts';
import {
  after,
  anyText,
  coreCount,
  count,
  countFromZero,
  deliveryCount,
  distribution,
  duration,
  every,
  factor,
  keyCount,
  nameList,
  percent,
  period,
  within,
  yesOrNo,
  type ValueType,
} from '../../design/core/value-types.ts';
import { ACTION_AT, ACTION_TYPES } from '../../design/framework/actions.ts';
import { CALL_OPTIONS, CONNECTIONS } from '../../design/framework/calls.ts';
import type { PresetValue } from '../../design/framework/preset.ts';
import { PLACEMENT } from '../../design/framework/standard-fields.ts';
import type { ComponentType } from '../../design/framework/component-type.ts';
import { CALLS } from '../../design/framework/validation.ts';
import { CHECK_TYPES, checkedTypeNames, isOtherScope, supportsCheck } from '../../design/language/check-types.ts';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import { step } from '../../design/language/fault-step.ts';
import { targetType } from '../../design/language/fault-target.ts';
import { FAULT_TYPES, TIMING_FIELDS } from '../../design/language/fault-types.ts';
import { SEARCH_LIMIT_FIELDS } from '../../design/language/search-limits.ts';
import {
  NETWORK_FIELDS,
  RECORDED_FIELDS,
  SECTIONS,
  TOP_LEVEL_FIELDS,
  TYPE,
  VIOLATED,
} from '../../design/language/top-level.ts';

type Row = readonly string[];

const code = (text: string): string => `\`${text}\``;
const codeList = (texts: readonly string[]): string => texts.map(code).join(', ');
const capitalise = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

function table(head: Row, rows: readonly Row[]): string {
  const line = (cells: Row): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
}

/** The short names of the common value types, with examples. Other types are described in place. */
const VALUE_FORMS: readonly (readonly [name: string, types: readonly ValueType[], examples: string])[] = [
  ['duration', [duration, period, after, every, within], '`250us`, `20ms`, `5s`, `2m`, `99h`, `1d`, `15 minutes`'],
  [
    'distribution',
    [distribution],
    '`8ms`, `exponential 8ms`, `between 5ms and 20ms`, `lognormal median 8ms p99 60ms`, `percentiles p0 1ms p50 4ms p99 40ms p100 90ms` (interpolated linearly)',
  ],
  ['integer', [count, coreCount, countFromZero, keyCount, deliveryCount], '`3`, `1,500`, `10k`, `2M`'],
  ['percentage', [percent], '`80%`'],
  ['factor', [factor], '`10x`'],
  ['rate', [laterLimit], '`250/s`, `10k/s`, `90 req/min`, `500 rps`, `5/15min`, `1000/day`'],
  ['rate or steps', [steppedLimit], '`250/s`, `[100/s, 400/s from 10s, unlimited from 20s]`'],
  [
    'rate or schedule',
    [rateSchedule],
    '`250/s`, `[100/s, 1000/s from 10s]`, `[100/s, ramp to 500/s from 10s over 20s]`, `[100/s, spike to 900/s at 10s for 5s]`, `{ min: 50/s, max: 500/s, period: 24h }`',
  ],
  ['boolean', [yesOrNo], '`yes`, `no`'],
  ['string', [anyText], '`east`'],
  ['names', [nameList], '`east`, `[east, west]`'],
  [
    'step',
    [step],
    '`{ node: db, replies: ask, nth: 3 }`; see [faults at a step](../concepts/faults.md#faults-at-a-step)',
  ],
];

function valueForm(one: Field): string {
  const form =
    VALUE_FORMS.find(([, types]) => types.includes(one.type))?.[0] ??
    one.type.expected.replace(/ with the fields .*/, ' with the fields below');
  const keywords = ['none', 'never', 'unlimited'].filter(
    (keyword) => specialValues(one).has(keyword) && !form.includes(keyword),
  );
  const limit = one.limit === undefined ? '' : `, at most ${one.limit.text}`;
  const base =
    one.refersTo === undefined
      ? `${form}${limit}`
      : `name of a component of type ${[one.refersTo].flat().map(code).join(' or ')}`;
  return keywords.length === 0 || one.type === yesOrNo ? base : `${base}; or ${codeList(keywords)}`;
}

function defaultCell(one: Field): string {
  const value = one.default === undefined ? (one.absent ?? 'required') : code(one.default);
  return one.source === undefined ? value : `${value} (${one.source})`;
}

const fieldRow = (one: Field): Row => [code(one.name), valueForm(one), defaultCell(one), one.description];

/** Lists each field, followed by the fields inside it under names such as `autoscale.max`. */
const withInnerFields = (fields: readonly Field[]): readonly Field[] =>
  fields.flatMap((one) => {
    const { name, type } = one;
    const inner = isRecordType(type) ? type.fields : isNamedRecords(type) ? type.entry.fields : [];
    const prefix = isNamedRecords(type) ? `${name}.<name>` : name;
    return [one, ...withInnerFields(inner).map((part) => ({ ...part, name: `${prefix}.${part.name}` }))];
  });

const fieldTable = (fields: readonly Field[]): string =>
  table(['Field', 'Value', 'Default', 'Description'], withInnerFields(fields).map(fieldRow));

function callRules({ calls }: ComponentType): string {
  if (calls === undefined) return 'none';
  const { count: required = 'any number', only, options } = calls;
  return [
    required,
    ...(only === undefined ? [] : [`only of type ${only.map(code).join(' or ')}`]),
    ...(options === undefined
      ? []
      : [`with the options ${codeList(namesOf([...new Set([...options, CONNECTIONS])]))}`]),
    ...(calls.routesToShards === true ? ['including sharded components'] : []),
  ].join(', ');
}

function componentSection(type: ComponentType): readonly string[] {
  const checks = namesOf(CHECK_TYPES).filter((check) => supportsCheck(type, check));
  const companions = Object.entries(type.companions ?? {}).map(
    ([suffix, { instances }]) => `${code(`<name>.${suffix}`)}${instances === undefined ? '' : ' (several nodes)'}`,
  );
  const facts = [
    `Calls: ${callRules(type)}.`,
    ...(type.presets === undefined
      ? []
      : [`[Presets](#presets) with other defaults: ${codeList(type.presets.map(({ name }) => name))}.`]),
    ...(type.notCallable === undefined ? [] : [`It cannot be called: ${type.notCallable}.`]),
    ...(checks.length === 0 ? [] : [`Checks: ${codeList(checks)}.`]),
    ...(companions.length === 0 ? [] : [`Additional nodes, which faults can name: ${companions.join(', ')}.`]),
  ];
  return [
    `### ${code(type.name)}`,
    type.description,
    fieldTable(type.fields),
    facts.map((fact) => `- ${fact}`).join('\n'),
  ];
}

function componentSections(): readonly string[] {
  return [
    '## Components',
    'Each entry under `components` has a name and a `type`, which determines its other fields. Instances are numbered from 1: `api.1` is the first instance of `api`.',
    '### Fields of every component',
    table(
      ['Field', 'Value', 'Default', 'Description'],
      [
        [code(TYPE.name), 'a type below, or a name under `uses`', 'required', 'The type of the component.'],
        [
          code(CALLS.name),
          'names, with or without [call options](#call-options)',
          'none',
          'The components that it calls. Calls must not form a cycle.',
        ],
        ...PLACEMENT.map(fieldRow),
      ],
    ),
    'A custom component takes `instances`, `calls` and `with`, whose value is passed to its module as `options`. `cores`, `threads`, `service time` and `sessions` are accepted but not passed on: the module sets its own CPU and service time.',
    ...COMPONENT_TYPES.flatMap(componentSection),
    '## Call options',
    'Options are written after the name of the callee: `calls: { db: { timeout: 250ms, retries: 2 } }`. A list can name a callee several times: `calls: [{ cart: { endpoint: get } }, db, { cart: { endpoint: empty } }]`. The parameter `api.cart.timeout` then sets both calls, and `api.cart#2.timeout` the second.',
    fieldTable(CALL_OPTIONS),
  ];
}

function presetSections(): readonly string[] {
  const valueText = ({ field, text, setting, unless, when }: PresetValue): string =>
    `${code(`${field.name}: ${text}`)}${unless === undefined ? '' : ` without ${code(unless.name)}`}${when === undefined ? '' : ` with ${code(when.name)}`} (${setting})`;
  const rows = COMPONENT_TYPES.flatMap((type) =>
    (type.presets ?? []).map(({ name, product, source, values, differences }) => [
      `${code(name)}, a ${code(type.name)} like [${product}](${source})`,
      values.map(valueText).join('<br>'),
      differences.join('<br>'),
    ]),
  );
  return [
    '## Presets',
    'These names of products select a type with other defaults. A field in the design overrides them.',
    table(['Type and source', "Defaults (the product's setting)", 'Remaining differences'], rows),
  ];
}

const fieldText = (one: Field): string =>
  `${code(one.name)} (${valueForm({ ...one, keywords: {} })}; ${one.isRequired === true ? 'required' : `default ${defaultText(one)}`}): ${one.description}`;

function actionSections(): readonly string[] {
  return [
    '## Actions',
    'An action is something that an operator does at a given time: `{ scale: api, to: 8, at: 30s }`. The key that names the action type holds its target, or a list of targets. The operator retries an action until it is acknowledged. Actions are part of the design, so search and shrinking keep them.',
    fieldTable([ACTION_AT]),
    table(
      ['Action', 'Target', 'Effect', 'Fields'],
      ACTION_TYPES.map((type) => [
        code(type.name),
        namesOf(COMPONENT_TYPES.filter(({ actions }) => actions?.some((one) => one.type === type))).join(', '),
        type.description,
        type.fields.map(fieldText).join('<br>'),
      ]),
    ),
  ];
}

function faultSections(): readonly string[] {
  const targets = [...new Set(FAULT_TYPES.map(({ target }) => target))];
  return [
    '## Faults',
    'The key that names the fault type holds its target: `{ crash: db.1, at: 5s, for: 3s }`. The name of a component stands for all its instances. A fault is disabled if its target or a required field is `none`.',
    table(['Field', 'Value', 'Default', 'Description'], TIMING_FIELDS.map(fieldRow)),
    table(
      ['Target', 'Value'],
      targets.map((target) => [target, `${capitalise(targetType(target).expected)}.`]),
    ),
    table(
      ['Fault', 'Target', 'Effect', 'Fields'],
      FAULT_TYPES.map((type) => [
        code(type.name),
        type.target,
        `${type.description}${type.isInstant === true ? ' It has no `for`, `until` or `permanent`.' : ''}`,
        type.fields.map(fieldText).join('<br>'),
      ]),
    ),
  ];
}

function checkSections(): readonly string[] {
  const scopes = (check: string): string =>
    namesOf(COMPONENT_TYPES.filter((type) => isOtherScope(type, check))).join(', ');
  return [
    '## Checks',
    'Each check is evaluated separately for every client group or component that it applies to. To limit it, name its scopes: `recovery: within 10s for users`, or `latency: { users: p99 <= 200ms, batch: p90 <= 5s }`. An SLO can also name a component or an endpoint: `p99: 200ms for api.search`. The section may be a list instead: `checks: [p99 < 200ms, error rate < 1%, availability >= 99.9%]`. Under `expect`, a scoped check is named `latency (batch)`.',
    table(
      ['Check', 'Value', 'Evaluated for each', 'Other scopes', 'Condition'],
      CHECK_TYPES.map(({ name, target, description }) => [
        code(name),
        target.expected,
        checkedTypeNames(name).join(', '),
        scopes(name),
        description,
      ]),
    ),
    'A component that receives none of the relevant requests is skipped. If no component receives any, the check is undecided. Clients only read by default; set `reads: 80%` to make them write.',
  ];
}

/** Returns one row for each term that has other spellings. Terms that several types share are listed once. */
function aliasRows(): readonly Row[] {
  const places = new Map<string, { readonly term: Term; readonly where: string[] }>();
  const add = (where: string, terms: readonly Term[]): void => {
    for (const one of terms.filter((candidate) => candidate.synonyms.length > 0)) {
      const id = JSON.stringify([one.name, one.synonyms]);
      places.set(id, { term: one, where: [...new Set([...(places.get(id)?.where ?? []), where])] });
    }
  };
  const addFields = (where: string, fields: readonly Field[]): void => {
    add(where, fields);
    for (const { name, type } of fields) add(`value of ${code(name)}`, type.choices ?? []);
  };
  add('top level', [...TOP_LEVEL_FIELDS, ...SECTIONS]);
  add('`expect`', [VIOLATED]);
  add('every component', [TYPE, ...PLACEMENT]);
  add('component type', COMPONENT_TYPES);
  for (const type of COMPONENT_TYPES) addFields(type.name, type.fields);
  addFields('call option', CALL_OPTIONS);
  add('fault type', FAULT_TYPES);
  addFields('fault', [...TIMING_FIELDS, ...FAULT_TYPES.flatMap(({ fields }) => fields)]);
  add('action type', ACTION_TYPES);
  addFields(
    'action',
    ACTION_TYPES.flatMap(({ fields }) => fields),
  );
  addFields('check', CHECK_TYPES);
  return [...places.values()].map(({ term: { name, synonyms }, where }) => [
    code(name),
    where.length > 4 ? 'several component types' : where.join(', '),
    codeList(synonyms),
  ]);
}

/** Returns the Markdown of the generated pages, by path. */
export function yamlPages(): Record<string, string> {
  const blocks = [
    '# YAML reference',
    'This page lists every key of a YAML design. It is generated from the source in `design/`.',
    '## Top-level keys',
    fieldTable(TOP_LEVEL_FIELDS),
    table(
      ['Section', 'Description'],
      SECTIONS.map(({ name, description }) => [code(name), description]),
    ),
    'Anchors, aliases and merge keys (`<<`) work everywhere. Top-level keys that begin with `x-` are ignored, so they can hold anchors.',
    '## Values',
    table(
      ['Value', 'Examples'],
      VALUE_FORMS.map(([name, , examples]) => [name, examples]),
    ),
    [
      '- Letter case does not matter in keys and keywords, and dashes, underscores, dots or camel case can replace spaces. A key that ends in `ms`, as in `session.timeout.ms: 6000`, takes a bare number.',
      '- `2 | 3` lists variants. The first is the default, and `--param api.instances=3` selects another. Every other field is a parameter too.',
      '- An uncertain value is `4 (3 to 6)` or `2 (2 to unlimited)` for `cores`, `threads`, `concurrency` and `pool`, and `exponential 25ms ±4%` (or `+-4%`) for a distribution. Runs use the estimate.',
      '- Where the tables list them, `none` means absent or zero, `never` means that the event does not happen, and `unlimited` means no limit.',
    ].join('\n'),
    ...componentSections(),
    ...presetSections(),
    '## Network',
    'These fields go under `network`.',
    fieldTable(NETWORK_FIELDS),
    '## Search limits',
    'These fields go under `limits`, as in `limits: { spare: [db, api.1], must heal: disk full }`. They do not affect the `faults` of the design, or `orrery weak-points`.',
    fieldTable(SEARCH_LIMIT_FIELDS),
    ...faultSections(),
    ...actionSections(),
    ...checkSections(),
    '## Recorded values',
    'These fields go under a name in `recorded`, as in `recorded: { users: { rate: 47/s, p99: 127ms } }`.',
    fieldTable(RECORDED_FIELDS),
    '## Synonyms',
    'All these spellings are accepted in files and in parameters. Giving two spellings of one key is an error. With the keys `rps` and `qps`, a bare number is a rate per second.',
    table(['Preferred', 'Where', 'Synonyms'], aliasRows()),
  ];
  return { 'docs/reference/yaml.md': `${blocks.join('\n\n')}\n` };
}
