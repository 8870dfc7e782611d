/** Lists every field in every position, from the tables that the parser and the JSON Schema are made from. */
import { parse } from 'yaml';
import type { Field } from '../../../design/core/field.ts';
import { isNamedRecords, isRecordType } from '../../../design/core/record-types.ts';
import { ACTION_AT, ACTION_TYPES } from '../../../design/framework/actions.ts';
import { CALL_OPTIONS, CONNECTIONS, supportedOptions } from '../../../design/framework/calls.ts';
import type { ComponentType } from '../../../design/framework/component-type.ts';
import { CHECK_TYPES } from '../../../design/language/check-types.ts';
import { COMPONENT_TYPES, customType, fieldsOfType } from '../../../design/language/component-types.ts';
import { FAULT_TYPES, TIMING_FIELDS } from '../../../design/language/fault-types.ts';
import { NETWORK_FIELDS, TOP_LEVEL_FIELDS } from '../../../design/language/top-level.ts';
import { draft, merged, valueAt, withValue, type Draft, type Path } from './drafts.ts';
import { hostOf, SPECIAL_CALLERS, type Caller } from './hosts.ts';
import type { Witness, Witnesses } from './witness.ts';
import { SECTION_WITNESSES, SYSTEM } from './section-witnesses.ts';
import { CALL_WITNESSES, COMPONENT_WITNESSES } from './witnesses.ts';

export interface Position {
  /** The component type, the pair of caller and callee, or the section. */
  readonly owner: string;
  readonly field: string;
  readonly path: Path;
  readonly witness: Witness | undefined;
  /** The node whose counters must change. By default, any measurement counts. */
  readonly observed?: string;
  /** The entry that may have the warning instead of the field. */
  readonly warnedAt?: Path;
  /** Returns the host design with these entries merged in. */
  host(given: readonly string[]): Draft;
}

export const valuesOf = ({ witness }: Position): readonly [unknown, unknown] => parse(`[${witness![0]}]`);

/** These only give something a name. */
const LABELS = new Set(['question', 'id']);

const TYPES = [...COMPONENT_TYPES, customType('custom')];

const namesOf = (fields: readonly Field[]): readonly string[] =>
  fields.flatMap(({ name, type }) => [
    ...(LABELS.has(name) ? [] : [name]),
    ...(isRecordType(type) ? namesOf(type.fields).map((inner) => `${name}.${inner}`) : []),
    ...(isNamedRecords(type) ? namesOf(type.entry.fields).map((inner) => `${name}.home.${inner}`) : []),
  ]);

const positions = (
  owner: string,
  fields: readonly string[],
  parent: Path,
  witnesses: Witnesses,
  host: Position['host'],
): readonly Position[] =>
  fields.map((field) => ({
    owner,
    field,
    path: [...parent, ...field.split('.')],
    witness: witnesses[`${owner}: ${field}`] ?? witnesses[field],
    host,
  }));

export const COMPONENT_POSITIONS = TYPES.flatMap((type) =>
  positions(
    type.name,
    [...namesOf(fieldsOfType(type)), ...(type.name === 'custom' ? ['with'] : [])],
    ['components', 'it'],
    COMPONENT_WITNESSES,
    (given) => merged(hostOf(type.name, 'it'), ...given.map(draft)),
  ),
);

const section = (owner: string, fields: readonly Field[], ...parent: Path) =>
  positions(owner, namesOf(fields), parent, SECTION_WITNESSES, (given) => merged(...[SYSTEM, ...given].map(draft)));

export const SECTION_POSITIONS = [
  ...section('design', TOP_LEVEL_FIELDS),
  ...section('network', NETWORK_FIELDS, 'network'),
  ...section('checks', CHECK_TYPES, 'checks'),
  ...section('fault', TIMING_FIELDS, 'faults', '0'),
  ...FAULT_TYPES.flatMap(({ name, fields }) => section(name, fields, 'faults', '0')),
  ...ACTION_TYPES.flatMap(({ name, fields }) => section(name, [ACTION_AT, ...fields], 'actions', '0')),
];

/** Returns a callee with several instances and with endpoints, as far as it or its backend can have them. */
function calleeHost({ name, fields, endpoints, routes, isCache }: ComponentType): Draft {
  const host = merged(
    hostOf(name, 'to'),
    draft(name === 'card provider' ? 'users: null, to-source: null' : 'users: null'),
  );
  const backend = valueAt(host, ['components', 'to-next', 'type']) === 'server' ? 'to-next' : undefined;
  const routed = endpoints === undefined || routes !== undefined ? backend : 'to';
  return merged(
    host,
    draft(isCache !== true && fields.some((one) => one.name === 'instances') ? 'to: { instances: 3 }' : ''),
    draft(routed === undefined ? '' : `${routed}: { endpoints: { a: {}, b: { service time: 30ms } } }`),
  );
}

function callHost(caller: Caller, callee: ComponentType, calls: Path, given: readonly string[]): Draft {
  // The callee takes the place of the host's own callee of that kind.
  const replaced = ({ 'sql database': 'it-db', queue: 'it-queue' } as Record<string, string>)[callee.name];
  const own = [caller.type.startsWith('outbox') ? replaced : 'it-next'].map(
    (name) => `it: { calls: { ${name}: null } }, ${name}: null`,
  );
  if (caller.type === 'outbox relay' && replaced === 'it-db') own.push('it-source: { calls: to }');
  // Clients call the addresses of a name, so faults must affect those.
  const worker = valueAt(calleeHost(callee), ['components', 'to-next']) === undefined ? 'to' : 'to-next';
  const target = given
    .map((one) => one.replace('$last', worker))
    .map((one) => (callee.locator === undefined ? one : one.replace(': to,', ': to-next,')));
  const all = merged(
    hostOf(caller.type, 'it'),
    calleeHost(callee),
    ...[...own, caller.given ?? '', ...target].map(draft),
  );
  const { call = {}, before, ...components } = all['components'] as Draft;
  const design = { ...all, components };
  const preceded =
    before === undefined
      ? design
      : withValue(merged(design, draft('side: { type: server }')), [...calls, 'side'], before);
  return withValue(preceded, [...calls, 'to'], call);
}

const CALLERS: readonly Caller[] = [
  ...TYPES.filter(({ calls }) => calls !== undefined).map(({ name }) => ({ name, type: name })),
  ...SPECIAL_CALLERS,
];

export const CALL_POSITIONS = CALLERS.flatMap((caller) => {
  const type = TYPES.find(({ name }) => name === caller.type)!;
  const options = namesOf(CALL_OPTIONS.filter((one) => one === CONNECTIONS || supportedOptions(type).includes(one)));
  const calls = ['components', 'it', ...(caller.within ?? []), 'calls'];
  return TYPES.filter(
    ({ name, notCallable }) =>
      notCallable === undefined && ((caller.callees ?? type.calls?.only)?.includes(name) ?? true),
  ).flatMap((callee) =>
    positions(`${caller.name} -> ${callee.name}`, options, [...calls, 'to'], CALL_WITNESSES, (given) =>
      callHost(caller, callee, calls, given),
    )
      // Only its own code knows which rejections a custom component gives.
      .filter(({ field }) => field !== 'expected rejection' || callee.name !== 'custom'),
  );
});

const beside = (type: string, field: string, ...witness: Witness): Position => ({
  owner: `design with a ${type}`,
  field,
  path: ['components', ...field.split('.')],
  witness,
  host: (given) => merged(hostOf(type, 'it'), ...given.map(draft)),
});

/** Fields whose effect another field or component can hide. */
export const INTERACTIONS: readonly Position[] = [
  beside('release', 'it-next.startup time', '10ms, 300ms', 'it: { at: 2s }, faults: [{ restart: it-next, at: 1s }]'),
  beside('release', 'it.startup time', '10ms, 300ms', 'it-next: { startup time: 50ms }'),
  { ...beside('card ledger', 'users.reads', '10%, 90%'), observed: 'it-next' },
  beside(
    'cdn',
    'it-next.endpoints.b.service time',
    '10ms, 300ms',
    'users: { rate: 200/s, reads: 100%, keys: 1, endpoints: { a: 95%, b: 5% } }, it-next: { endpoints: { a: {} } }',
  ),
  {
    ...beside(
      'server',
      'users.priority',
      'critical, low',
      'it: { service time: 20ms, queue discipline: codel, load shedding: 100 }',
      'others: { type: clients, rate: 40/s, priority: normal, calls: it }',
    ),
    observed: 'users',
    warnedAt: ['components', 'it', 'load shedding'],
  },
  {
    ...beside(
      'rate limiter',
      'set limit',
      '1200ms, 1700ms',
      'actions: [{ set limit: it, to: 100/s }], users: { rate: 200/s }',
    ),
    path: ['actions', '0', 'at'],
    observed: 'users',
    warnedAt: ['actions', '0', 'to'],
  },
  beside('sql database', 'it.isolation', 'read committed, serializable', 'users: { rate: 300/s, keys: 1 }'),
  beside(
    'server',
    'it.calls.db.pool timeout',
    '1ms, 300ms',
    'it: { calls: { db: { pool: 2, bulkhead: 1, hedge: 20ms, timeout: 80ms } } }, db: { type: server, service time: 60ms }',
  ),
];

export const POSITIONS = [...INTERACTIONS, ...COMPONENT_POSITIONS, ...SECTION_POSITIONS, ...CALL_POSITIONS];
