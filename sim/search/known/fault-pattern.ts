/**
 * Fault patterns, such as `crash on db` or `connection-reset between api and redis`. A pattern has no time, duration or
 * instance number, so that it matches the same trigger in the schedules of any seed.
 */
import { ConfigError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import { FAULT_KINDS, type Fault, type FaultKind } from '../../faults/core/fault.ts';
import type { FaultSchedule } from '../../faults/core/schedule.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { FAULT_TRAITS, effectOf, familyOf } from '../../faults/core/traits.ts';
import { commonEnds, faultTargets, groupOf, groupsOf, linksOf, type FaultTarget } from '../trials/fault-places.ts';
import { affectedNodes } from '../trials/signature.ts';

type Nodes = readonly NemesisNode[];

export interface FaultPattern {
  readonly kind: FaultKind | typeof ANY_FAULT | typeof ANY_DELAY;
  /** No name for a fault anywhere, one for a fault on a component or its links, and two for the links between them. */
  readonly names: readonly string[];
}

export const ANY_FAULT = 'any fault';
const ANY_DELAY = 'any delay';
const KINDS: readonly string[] = [...FAULT_KINDS, ANY_FAULT, ANY_DELAY];

/** A lost message is one that is delayed forever, and a partition loses every message. */
const INCLUDED: Readonly<Partial<Record<FaultKind, readonly FaultKind[]>>> = {
  partition: ['loss', 'link-delay'],
  loss: ['link-delay'],
};

/** @throws ConfigError if the value is no pattern. */
export function parseFaultPattern(value: unknown, field: string): FaultPattern {
  const text = typeof value === 'string' ? value.trim().replaceAll(/\s+/g, ' ') : '';
  const [, kind, ...names] = /^((?:any )?\S+)(?: on (.+)| between (.+?) and (.+))?$/.exec(text) ?? [];
  if (kind === undefined)
    throw new ConfigError(field, value, 'a fault such as "crash", "crash on db" or "partition between api and db"');
  if (!KINDS.includes(kind))
    throw new ConfigError(field, kind, `a kind of fault, "${ANY_FAULT}" or "${ANY_DELAY}"${hint(kind, KINDS)}`);
  return { kind: kind as FaultPattern['kind'], names: names.filter((name) => name !== undefined) };
}

const isNamed = (node: NemesisNode, name: string): boolean => node.id === name || groupOf(node) === name;

/** Returns the kind that stands for all faults with the same effect on a system. */
function classOf(fault: Fault): FaultKind {
  const kind = effectOf(fault);
  const family = familyOf({ kind });
  if (fault.kind === 'split-writes' && fault.reset === true) return 'connection-reset';
  if (family === 'clog' || family === 'delay' || family === 'bandwidth') return 'link-delay';
  if (family === 'shutdown' || family === 'permanent') return 'crash';
  const isAlike = family === 'crash' || family === 'pause' || family === 'slow' || family === 'partition';
  return isAlike && kind !== 'torn-write' && kind !== 'failover' ? family : kind;
}

function hasKind(fault: Fault, kind: FaultPattern['kind']): boolean {
  const own = classOf(fault);
  if (kind === ANY_FAULT || kind === ANY_DELAY) return kind === ANY_FAULT || FAULT_TRAITS[own].isDelay;
  return kind === fault.kind || kind === own || INCLUDED[own]?.includes(kind) === true;
}

export function matches({ kind, names: [a, b] }: FaultPattern, fault: Fault, nodes: Nodes): boolean {
  if (!hasKind(fault, kind)) return false;
  if (a === undefined) return true;
  const has = (side: Nodes, name?: string): boolean => side.some((node) => name === undefined || isNamed(node, name));
  const links = linksOf(fault, nodes);
  if (links === undefined) return b === undefined && has(affectedNodes(fault, nodes), a);
  return links.some(([x, y]) => (has(x, a) && has(y, b)) || (has(y, a) && has(x, b)));
}

/** Removes the faults that match. One that brings down several components still brings down the others. */
export function withoutPattern(faults: FaultSchedule, pattern: FaultPattern, nodes: Nodes): FaultSchedule {
  const [name] = pattern.names;
  return faults.flatMap((fault): Fault[] => {
    if (!matches(pattern, fault, nodes)) return [fault];
    if (name === undefined || linksOf(fault, nodes) !== undefined) return [];
    const others = affectedNodes(fault, nodes).flatMap((node) => (isNamed(node, name) ? [] : node.id));
    if (others.length === 0) return [];
    if (fault.kind === 'correlated') return [{ ...fault, nodes: fault.nodes.filter((id) => others.includes(id)) }];
    if (fault.kind !== 'zone-outage' && fault.kind !== 'region-outage') return [];
    const { id, at, for: length, stays } = fault;
    const timing = { id, at, ...(length !== undefined && { for: length }), ...(stays && { stays }) };
    return [{ ...timing, kind: 'correlated', nodes: others, mode: 'crash', stagger: 0 }];
  });
}

/** Returns the narrowest patterns that describe these faults, sorted. */
export function patternsOf(faults: FaultSchedule, nodes: Nodes): string[] {
  const texts = faults.flatMap((fault) => {
    const kind = classOf(fault);
    const links = linksOf(fault, nodes);
    if (links === undefined) {
      const hit = affectedNodes(fault, nodes);
      return groupsOf(hit).length > 1 && hit.length === nodes.length && kind !== 'crash'
        ? kind
        : groupsOf(hit).map((name) => `${kind} on ${name}`);
    }
    const [a, b] = commonEnds(links);
    if (b !== undefined) return `${kind} between ${a} and ${b}`;
    return a === undefined ? kind : `${kind} on ${a}`;
  });
  return [...new Set(texts)].sort();
}

/** Describes where some faults are, for the trigger table and the grid of a report. */
export const placesOf = (
  faults: FaultSchedule,
  nodes: Nodes,
): { patterns: string[]; targets: readonly FaultTarget[] } => ({
  patterns: patternsOf(faults, nodes),
  targets: faultTargets(faults, nodes),
});
