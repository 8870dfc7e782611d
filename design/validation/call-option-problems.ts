/** Validates the call options that refer to other calls, components or endpoints. */
import type { CallDesign } from '../core/design.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import { suggestName } from '../core/suggestions.ts';
import {
  CALL_ENDPOINT,
  FALLBACK,
  HOLDING,
  POOL,
  POOL_TIMEOUT,
  PREFER,
  ROUTING,
  UPDATE,
} from '../framework/call-fields.ts';
import type { Component } from '../framework/component-type.ts';
import { localityWarnings, missingLocation } from '../framework/locality.ts';
import { isReplicaGroup, REPLICAS } from '../framework/replication.ts';
import { FALLBACK_WORDS } from '../framework/resolved-calls.ts';
import { hasLocalSessions } from '../framework/server-fields.ts';
import { SHARDS } from '../framework/standard-fields.ts';
import { ENDPOINTS, pathToCall, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { checkedTypeNames, supportsCheck } from '../language/check-types.ts';

/** Returns an error message for one value of an option, or undefined if it is valid. */
type Rule = (name: string, caller: Component, call: CallDesign, design: Validation) => string | undefined;

const isSharded = (name: string, { components }: Validation): boolean =>
  valueOf(components.get(name) ?? { values: {} }, SHARDS) > 1;

const fallbackError: Rule = (name, caller, call, design) => {
  const callee = design.components.get(name);
  if (callee === undefined) {
    const known = [...FALLBACK_WORDS, ...design.components.keys(), ...design.unparsed.components];
    return known.includes(name) ? undefined : `unknown fallback "${name}"${suggestName(name, known)}`;
  }
  if (name === call.to || name === caller.name)
    return 'expected another component, `empty` or `stale`; use `retries` to call the same one again';
  const rejection = callee.type.notCallable ?? (callee.type.isCache === true ? 'use `stale`' : undefined);
  if (rejection !== undefined) return `"${name}" has type ${callee.type.name} and cannot be a fallback; ${rejection}`;
  if (isSharded(name, design)) return `"${name}" has shards and cannot be a fallback; put a server in front of it`;
  const isChained = caller.calls.some(
    (other) => other.to === name && design.components.has(valueOf(other, FALLBACK) ?? ''),
  );
  return isChained
    ? `"${name}" has a fallback component itself; put a server in front of it`
    : callee.type.rejectCaller?.(caller, callee, design);
};

/** `holding` names another callee, whose pooled connection stays taken during this call. */
const holdingError: Rule = (name, caller, call, design) => {
  const others = caller.calls.filter(({ to }) => to !== call.to);
  const held = others.filter(({ to }) => to === name);
  if (held.length === 0)
    return `expected another callee of "${caller.name}"${suggestName(
      name,
      others.map(({ to }) => to),
    )}`;
  if (isSharded(name, design))
    return `"${name}" has one pool per shard, so no single connection can be held; remove \`holding\``;
  const hasPool = held.some((other) => isSet(other, POOL) || design.unparsed.has(pathToCall(caller, other), POOL.key));
  return hasPool ? undefined : `the call to "${name}" has no connection pool; set its \`pool\``;
};

/** The endpoint may belong to any component behind the callee. If one of them did not parse, its own error is enough. */
const endpointError: Rule = (name, _caller, call, design) => {
  const reached = new Set([design.components.get(call.to) as Component]);
  for (const one of reached) {
    if (!design.knowsCalleesOf(one) || design.isUnparsed(one, ENDPOINTS)) return undefined;
    for (const { to } of one.calls) reached.add(design.components.get(to) as Component);
  }
  const known = [...new Set([...reached].flatMap((one) => one.type.endpoints?.(one) ?? []))];
  return known.includes(name) ? undefined : `unknown endpoint "${name}"${suggestName(name, known)}`;
};

/** Returns why a caller cannot choose among the nodes of a component, or undefined if it can. */
export function fixedRoutingOf(callee: Component): string | undefined {
  if (callee.type.spreadsKeys === true) return 'is a cache, so the key decides the node';
  if (valueOf(callee, SHARDS) > 1) return 'has shards, so the key decides the node';
  if (isReplicaGroup(callee)) return 'is replicated, so the roles of its nodes decide which one is called';
  if (callee.type.locator !== undefined) return `has type ${callee.type.name}, so its \`policy\` decides the address`;
  return hasLocalSessions(callee) ? 'keeps sessions in memory, so each user must stay on one instance' : undefined;
}

const routingError: Rule = (_name, _caller, { to }, { components }) => {
  const reason = fixedRoutingOf(components.get(to) as Component);
  return reason && `"${to}" ${reason}; remove \`routing\``;
};

const preferError: Rule = (name, caller, { to }, design) => {
  const callee = design.components.get(to) as Component;
  const reason = fixedRoutingOf(callee);
  if (reason === undefined) return missingLocation(name, [caller, callee], design);
  return `"${to}" ${reason}; ${isSet(callee, REPLICAS) ? 'use `read from: nearest`' : 'remove `prefer`'}`;
};

const updateError: Rule = (protection, _caller, { to }, { components }) => {
  const { type } = components.get(to) as Component;
  if (!supportsCheck(type, 'updates'))
    return `"${to}" has type ${type.name}; set \`update\` on a call to a ${checkedTypeNames('updates').join(' or ')}`;
  return protection === 'unprotected' || type.isolatesUpdates !== undefined
    ? undefined
    : `"${to}" has type ${type.name}, which has no locks or conditional writes; use \`unprotected\`, or a store with a leader`;
};

const RULES: readonly (readonly [Field<string | undefined>, Rule])[] = [
  [FALLBACK, fallbackError],
  [HOLDING, holdingError],
  [CALL_ENDPOINT, endpointError],
  [ROUTING, routingError],
  [PREFER, preferError],
  [UPDATE, updateError],
];

export function callOptionProblems(caller: Component, call: CallDesign, design: Validation): readonly Inconsistency[] {
  const path = pathToCall(caller, call);
  const sameCallee = caller.calls.filter(({ to }) => to === call.to);
  const size = sameCallee.map((other) => valueOf(other, POOL)).find((one) => one !== undefined);
  const hasPool =
    sameCallee.some((other) => design.valuesOf(caller, POOL, other).length > 0) || design.unparsed.has(path, POOL.key);
  return [
    ...RULES.flatMap(([option, rule]) =>
      design.valuesOf(caller, option, call).flatMap((name) => {
        const message = rule(name, caller, call, design);
        return message === undefined ? [] : [{ path: `${path}.${option.key}`, message }];
      }),
    ),
    ...localityWarnings(
      valueOf(call, PREFER),
      caller,
      [design.components.get(call.to) as Component],
      `${path}.${PREFER.key}`,
    ),
    ...problemIf(
      isSet(call, POOL_TIMEOUT) && !hasPool,
      `${path}.${POOL_TIMEOUT.key}`,
      'the call has no connection pool; set `pool`',
    ),
    ...problemIf(
      isSet(call, POOL) && valueOf(call, POOL) !== size,
      `${path}.${POOL.key}`,
      `all calls to "${call.to}" share one pool of ${size}; use \`bulkhead\` to limit one endpoint`,
    ),
  ];
}
