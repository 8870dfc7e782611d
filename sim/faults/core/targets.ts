/** Finds the nodes, zones and regions that a fault targets, and checks that they exist. */
import { ConfigError } from '../../base/errors.ts';
import type { Fault } from './fault.ts';
import { hasPeer, NODE, PEER, verbOf } from './fault-step.ts';
import type { FaultStep } from '../kinds/step.ts';
import { hint } from '../../base/nearest.ts';

/** The name and location of a node, which faults use to target it. */
export interface NodeLocation {
  readonly id: string;
  readonly zone: string;
  readonly region: string;
  /** @internal Set if the node is no machine, so that no outage affects it. */
  readonly isHosted?: boolean;
  /** @internal Set for a managed service, which spans the zones of its region. */
  readonly isManaged?: boolean;
}

/** The names of the nodes, zones and regions that faults may target. */
export interface KnownTargets {
  readonly nodes: readonly string[];
  readonly zones: readonly string[];
  readonly regions: readonly string[];
}

/** Collects the names of the nodes, zones and regions, in order of first appearance. */
export const knownTargets = (places: readonly NodeLocation[]): KnownTargets => ({
  nodes: places.map(({ id }) => id),
  zones: [...new Set(places.map(({ zone }) => zone))],
  regions: [...new Set(places.map(({ region }) => region))],
});

interface Mention {
  readonly what: 'node' | 'zone' | 'region';
  readonly field: string;
  readonly name: string;
}

const list = (field: string, names: '*' | readonly string[] | undefined): Mention[] =>
  names === undefined || names === '*' ? [] : names.map((name, i) => ({ what: 'node', field: `${field}[${i}]`, name }));

/** Returns every name that a fault mentions, with its field. */
function mentions(fault: Fault): Mention[] {
  const found: Mention[] = [];
  if ('node' in fault) found.push({ what: 'node', field: 'node', name: fault.node });
  if ('nodes' in fault) found.push(...list('nodes', fault.nodes));
  if ('from' in fault) found.push(...list('from', fault.from));
  if ('to' in fault) found.push(...list('to', fault.to));
  if ('groups' in fault) {
    for (const [i, group] of fault.groups.entries()) if (group[0] !== '*') found.push(...list(`groups[${i}]`, group));
  }
  if ('pairs' in fault) for (const [i, pair] of fault.pairs.entries()) found.push(...list(`pairs[${i}]`, pair));
  if ('messages' in fault)
    for (const [i, [from, to]] of (fault.messages ?? []).entries()) found.push(...list(`messages[${i}]`, [from, to]));
  if ('zone' in fault) found.push({ what: 'zone', field: 'zone', name: fault.zone });
  if ('region' in fault && fault.region !== undefined)
    found.push({ what: 'region', field: 'region', name: fault.region });
  return found;
}

const oneOf = (names: readonly string[]): string =>
  names.length <= 12 ? names.join(', ') : `${names.slice(0, 11).join(', ')}, … (${names.length} in all)`;

/** Returns a suffix for an error message if `name` is that of several instances, such as `api-1` and `api-2`. */
function instancesHint(name: string, nodes: readonly string[]): string | undefined {
  const instances = nodes.filter((id) => id.startsWith(name) && /^(?:[-.]\d+)+$/.test(id.slice(name.length)));
  return instances.length < 2
    ? undefined
    : `; "${name}" has ${instances.length} instances, so name each one that the fault affects, such as "${instances[0]}"`;
}

/**
 * Checks that all of a fault's targets exist. `field` is the fault's name in error messages.
 * @throws ConfigError if a target is unknown.
 */
export function checkTargets(fault: Fault, field: string, known: KnownTargets): void {
  for (const { what, field: part, name } of mentions(fault)) {
    const names = known[`${what}s`];
    if (names.includes(name)) continue;
    if (what !== 'node' || (name !== NODE && name !== PEER))
      refuse(
        `${field}.${part}`,
        name,
        what,
        names,
        what === 'node' && (name.startsWith('$') || fault.after) ? [NODE, PEER] : [],
      );
    if (fault.after === undefined || (name === PEER && !hasPeer(verbOf(fault.after)))) {
      const needs = name === NODE ? '`after`' : 'an `after` step that sends or receives';
      throw new ConfigError(`${field}.${part}`, name, `the name of a node, because ${name} needs ${needs}`);
    }
  }
}

function refuse(
  field: string,
  name: string,
  what: string,
  names: readonly string[],
  also: readonly string[] = [],
): never {
  const advice = (what === 'node' ? instancesHint(name, names) : undefined) ?? hint(name, [...also, ...names]);
  throw new ConfigError(field, name, `a ${what} of this world: ${oneOf(names)}${advice}`);
}

/** @throws ConfigError if a step names an unknown node or role. */
export function checkStepNodes(step: FaultStep, field: string, nodes: readonly { id: string; role: string }[]): void {
  for (const part of ['node', 'peer', 'role'] as const) {
    const what = part === 'role' ? part : 'node';
    const names = [...new Set(nodes.map(({ id, role }) => (part === 'role' ? role : id)))];
    const unknown = [step[part] ?? []].flat().find((name) => !names.includes(name));
    if (unknown !== undefined) refuse(`${field}.${part}`, unknown, what, names);
  }
}

/** Returns the nodes that a zone or region outage affects. */
export const nodesInside = <T extends NodeLocation>(
  fault: { zone?: string; region?: string | undefined },
  places: readonly T[],
): T[] =>
  places.filter(
    (place) =>
      place.isHosted !== true &&
      (place.isManaged !== true || fault.zone === undefined) &&
      (fault.zone === undefined || place.zone === fault.zone) &&
      (fault.region === undefined || place.region === fault.region),
  );

/**
 * Returns the distinct names of the nodes that a fault targets. If `places` is given, this includes the nodes selected
 * by a zone, a region, or '*' in `nodes` and `groups`.
 */
export function targetsOf(fault: Fault, places: readonly NodeLocation[] = []): string[] {
  if ('node' in fault) return [fault.node];
  const names = mentions(fault)
    .filter(({ what }) => what === 'node')
    .map(({ name }) => name);
  if (fault.kind === 'zone-outage' || fault.kind === 'region-outage')
    names.push(...nodesInside(fault, places).map(({ id }) => id));
  const all =
    ('nodes' in fault && fault.nodes === '*') || ('groups' in fault && fault.groups.some(([first]) => first === '*'));
  if (all) names.push(...places.map(({ id }) => id));
  return [...new Set(names)];
}
