/** What is wrong between parts: calls that lead nowhere, and parts without others that they need. */
import type { ComponentDesign } from '../language/topology.ts';
import { CALLERS, CALLS_ONLY, PARTS, SAID_OF_CALLS } from '../form.ts';
import { noPart, partNamed, told, type Inconsistency, type Known } from '../framework/validation.ts';
import { WARM } from '../framework/calls.ts';
import type { Replicas } from '../core/value-types.ts';

const isOwn = ({ is }: ComponentDesign): boolean => !Object.hasOwn(PARTS, is);

/** The values that a field may have, of a part or of its call to another. */
export const valuesOf = (
  { name, values }: Pick<ComponentDesign, 'name' | 'values'>,
  field: string,
  { variants }: Known,
  to?: string,
): readonly unknown[] => [
  ...new Set([
    ...(values[field] === undefined ? [] : [values[field]]),
    ...variants.flatMap((one) => (one.part === name && one.to === to && one.field === field ? one.values : [])),
  ]),
];

/** Why nobody can call it. */
const UNCALLED: Readonly<Record<string, string>> = {
  clients: 'clients call, and nobody calls them',
  workers: 'workers take from a queue, and nobody calls them: call the queue',
  monitor: 'a monitor calls, and nobody calls it',
  cache: 'a cache is asked beside a call: `cached in:` at the call to the store',
  relay: 'a relay takes events from a database to a queue, and nobody calls it',
  release: 'a release gives a server another version, and nobody calls it',
  windows: 'windows follow a stream, and nobody calls them: call the stream',
  processor: 'a processor follows a log, and nobody calls it: call the log',
  'page reader': 'a page reader lists a database, and nobody calls it',
  reactor: 'a reactor follows an event store, and nobody calls it: call the store',
};

/** Who gets the settlement files of a provider. */
const ledgerOf = (provider: string, { parts }: Known): ComponentDesign | undefined =>
  parts.find(({ is, calls }) => is === 'card ledger' && calls.some(({ to }) => to === provider));

export function callProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  const path = `parts.${part.name}.calls`;
  const { calls, is } = part;
  const callees = CALLS_ONLY[is];
  const isCaller = callees !== undefined || CALLERS.includes(is) || isOwn(part);
  if (calls.length > 0 && !isCaller) return [{ path, message: `${is}: calls nobody` }];
  if (calls.length === 0 && design.unread.has(`parts.${part.name}`, 'calls')) return [];
  if (is === 'clients' && calls.length !== 1)
    return [
      {
        path: calls.length === 0 ? `parts.${part.name}` : path,
        message: 'clients call one part: put two `clients` for two',
      },
    ];
  if (['balancer', 'limiter', 'cdn', 'monitor'].includes(is) && calls.length === 0)
    return [{ path: `parts.${part.name}`, message: `what does it stand before? expected \`calls:\`` }];
  if (is === 'webhooks' && calls.length !== 1)
    return [{ path: calls.length === 0 ? `parts.${part.name}` : path, message: 'webhooks call one part' }];
  if ((is === 'limiter' || is === 'cdn') && calls.length > 1)
    return [{ path, message: `a ${is} stands before one part` }];
  return calls.flatMap(({ to, values }) => {
    const at = `${path}.${to}`;
    const callee = partNamed(design, to);
    if (callee === undefined) return told(at, noPart(to, design));
    const uncalled = UNCALLED[callee.is];
    if (uncalled !== undefined) return [{ path: at, message: uncalled }];
    if (callee.is === 'card provider' && ledgerOf(to, design)?.name !== part.name)
      return [{ path: at, message: 'a card provider is called by one card ledger, and nobody else: call the ledger' }];
    if (callees !== undefined && !callees.includes(callee.is))
      return [{ path: at, message: `expected a ${callees.join(' or a ')}, and ${to} is ${callee.is}` }];
    if (is === 'card ledger' && calls[0]?.to !== to) return [{ path: at, message: 'a card ledger calls one provider' }];
    const unsaid = Object.keys(values).filter(
      (field) => field !== 'connections' && SAID_OF_CALLS[is]?.includes(field) === false,
    );
    if (unsaid.length > 0)
      return unsaid.map((field) => ({ path: `${at}.${field}`, message: `calls of ${is} have no ${field}` }));
    if (Number(callee.values['shards'] ?? 1) > 1 && !['server', 'workers', 'monitor'].includes(is))
      return [{ path: at, message: `${is}: cannot tell which shard has a key: put a server before ${to}` }];
    const caches = valuesOf({ name: part.name, values }, 'cached in', design, to);
    if (caches.length > 0 && is === 'clients')
      return [{ path: `${at}.cached in`, message: 'clients have no cache: give it to a server' }];
    return caches.flatMap((cache) => kindProblems(`${at}.cached in`, cache, 'cache', design));
  });
}

/** What is wrong with a name where a part of a certain kind should be. */
function kindProblems(path: string, value: unknown, kind: string, design: Known): Inconsistency[] {
  const known = partNamed(design, String(value));
  if (known?.is === kind) return [];
  return told(
    path,
    known === undefined ? noPart(String(value), design) : `${known.name} is no ${kind} but ${known.is}`,
  );
}

export function partProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  const { name, values } = part;
  const path = `parts.${name}`;
  const found: Inconsistency[] = [
    ...namedProblems(part, design),
    ...needProblems(part, design),
    ...strictProblems(part, design),
    ...(part.is === 'relay' ? changeFeedProblems(part, design) : []),
    ...(part.is === 'server' ? releaseProblems(part, design) : []),
    ...(part.is === 'page reader' ? snapshotProblems(part, design) : []),
  ];
  const { mode } = (values['replicas'] ?? {}) as { mode?: string };
  if (values['lag'] !== undefined && mode !== 'async' && !design.unread.has(path, 'replicas'))
    found.push({ path: `${path}.lag`, message: 'only asynchronous replicas lag: expected `replicas: 1, async`' });
  if (values['engine'] !== undefined && values['replicas'] !== undefined)
    found.push({
      path: `${path}.engine`,
      message: 'replicas keep a log of their own: expected `engine` or `replicas`',
    });
  if (values['connections'] !== undefined && values['max connections'] !== undefined)
    found.push({
      path: `${path}.max connections`,
      message: '`max connections` is another name for `connections`: expected only one of them',
    });
  if (values['slides'] !== undefined && valuesOf(part, 'sessions', design).includes(true))
    found.push({ path: `${path}.slides`, message: 'sessions do not slide: expected `slides` or `sessions`' });
  if (part.is === 'clients' && valuesOf(part, 'until', design).some((until) => Number(until) <= WARM))
    found.push({
      path: `${path}.until`,
      message: 'clients begin at 1s, when the others are up: expected a later time',
    });
  const sizes = valuesOf(part, 'size', design);
  if (valuesOf(part, 'slides', design).some((every) => sizes.some((size) => Number(every) > Number(size))))
    found.push({ path: `${path}.slides`, message: 'events would fall between windows: expected at most their `size`' });
  return found;
}

/** The replication modes that a component has in any of its variants. */
const modesOf = (part: ComponentDesign, design: Known): readonly string[] =>
  valuesOf(part, 'replicas', design).flatMap((value) => (value as Replicas | undefined)?.mode ?? []);

function strictProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  const path = `parts.${part.name}`;
  if (!valuesOf(part, 'strict', design).includes(true) || design.unread.has(path, 'replicas')) return [];
  if (modesOf(part, design).some((mode) => mode !== 'async')) return [];
  const message = '`strict` applies only to synchronous replicas: expected `replicas: 1, sync`, or remove `strict`';
  return [{ path: `${path}.strict`, message }];
}

/** An asynchronous failover can cut the log before the relay's position, and the relay would then skip events. */
function changeFeedProblems(relay: ComponentDesign, design: Known): Inconsistency[] {
  if (!valuesOf(relay, 'reads', design).includes('log')) return [];
  return relay.calls.flatMap(({ to }) => {
    const database = partNamed(design, to);
    if (database?.is !== 'database' || !modesOf(database, design).includes('async')) return [];
    const message = `a position in the log of ${to} does not survive an asynchronous failover: expected \`reads: table\`, or \`sync\` or \`semi-sync\` replicas`;
    return [{ path: `parts.${relay.name}.reads`, message }];
  });
}

/** Under read committed each page has a snapshot of its own. */
function snapshotProblems(reader: ComponentDesign, design: Known): Inconsistency[] {
  const database = partNamed(design, String(reader.values['lists']));
  if (database?.is !== 'database' || !valuesOf(reader, 'by', design).includes('snapshot')) return [];
  if (design.unread.has(`parts.${database.name}`, 'isolation')) return [];
  if (valuesOf(database, 'isolation', design).some((level) => level !== 'read committed')) return [];
  const message = `read committed keeps no snapshot: expected \`isolation: repeatable read\` at ${database.name}`;
  return [{ path: `parts.${reader.name}.by`, message }];
}

/** Fields that name a part of a certain kind. */
function namedProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  return Object.entries(PARTS[part.is] ?? {}).flatMap(([field, { names: kind }]) =>
    kind === undefined
      ? []
      : valuesOf(part, field, design).flatMap((value) =>
          kindProblems(`parts.${part.name}.${field}`, value, kind, design),
        ),
  );
}

interface Need {
  readonly is: string;
  /** Of what it needs to call. */
  readonly callee: string;
  readonly message: string;
  /** Only with this field. */
  readonly field?: string;
  /** And not when that is always so. */
  readonly unless?: string;
}

const NEEDS: readonly Need[] = [
  { is: 'workers', field: 'locks', callee: 'lock service', message: 'where is the lock?' },
  { is: 'workers', field: 'locks', callee: 'store', message: 'what does it guard?' },
  { is: 'workers', field: 'inbox', callee: 'database', message: 'where are its effects?' },
  { is: 'outbox service', callee: 'database', message: 'where does it keep what it does?' },
  { is: 'outbox service', field: 'tells', unless: 'by outbox', callee: 'queue', message: 'whom does it tell?' },
  { is: 'card ledger', callee: 'card provider', message: 'who charges the cards?' },
  { is: 'relay', callee: 'database', message: 'whose outbox does it empty?' },
  { is: 'relay', callee: 'queue', message: 'where does it take events?' },
];

/** Parts that cannot do without others. */
function needProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  const { name, is, calls, values } = part;
  const path = `parts.${name}`;
  if (design.unread.has(path, 'calls') || calls.some(({ to }) => partNamed(design, to) === undefined)) return [];
  const kinds = calls.map(({ to }) => partNamed(design, to)?.is);
  const missing = NEEDS.filter(
    ({ is: kind, callee, field, unless }) =>
      kind === is &&
      !kinds.includes(callee) &&
      (field === undefined || valuesOf(part, field, design).some((value) => value !== unless)),
  );
  const found = missing.map(({ callee, message, field }) => ({
    path: field === undefined ? path : `${path}.${field}`,
    message: `${message} expected a call to a ${callee}`,
  }));
  if (found.length > 0) return found;
  if (values['inbox'] !== undefined && is === 'workers') {
    if (values['takes from'] === undefined && !design.unread.has(path, 'takes from'))
      return [{ path: `${path}.inbox`, message: 'what comes in? expected `takes from:` and a queue' }];
    if (calls.length > 1 || values['locks'] !== undefined)
      return [{ path: `${path}.inbox`, message: 'with an inbox it calls its database, and nobody else' }];
  }
  return is === 'outbox service' ? outboxProblems(part, design) : [];
}

/** A server that gets another version while it runs gets one, and keeps nothing that would go with the old one. */
function releaseProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  const { name } = part;
  const [release, second] = design.parts.filter(
    (one) => one.is === 'release' && valuesOf(one, 'of', design).includes(name),
  );
  if (release === undefined) return [];
  const kept = (['threads', 'sessions'] as const).filter((field) => valuesOf(part, field, design).length > 0);
  return [
    ...kept.map((field) => ({
      path: `parts.${name}.${field}`,
      message: `${name} gets another version from ${release.name}, and such a server has no ${field}`,
    })),
    ...(second === undefined
      ? []
      : [{ path: `parts.${second.name}.of`, message: `${name} gets its other version from ${release.name} already` }]),
  ];
}

/** What nobody takes out of an outbox stays there. */
function outboxProblems(part: ComponentDesign, design: Known): Inconsistency[] {
  const tells = valuesOf(part, 'tells', design);
  if (design.unread.parts.length > 0 || (tells.length > 0 && !tells.includes('by outbox'))) return [];
  const database = part.calls.find(({ to }) => partNamed(design, to)?.is === 'database')?.to;
  const relays = design.parts.filter(({ is }) => is === 'relay');
  const isEmptied = relays.some(
    ({ name, calls }) => calls.some(({ to }) => to === database) || design.unread.has(`parts.${name}`, 'calls'),
  );
  return isEmptied
    ? []
    : [{ path: `parts.${part.name}`, message: `who empties its outbox? expected a relay that calls ${database}` }];
}
