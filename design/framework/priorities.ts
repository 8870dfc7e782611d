/** Finds the priorities of the requests that meet at a component. */
import { isSet, valueOf } from '../core/field.ts';
import type { Component } from './component-type.ts';
import { deadLetterQueueOf } from './dead-letters.ts';
import { PRIORITY } from './request-fields.ts';
import { resolvedCalls } from './resolved-calls.ts';
import { consumedBy } from './routes.ts';
import { noEffectIf, pathTo, type Inconsistency, type Validation } from './validation.ts';

type Components = ReadonlyMap<string, Component>;

/** Returns whether a component's calls are new requests, which have no priority, instead of those that it received. */
function startsRequests(component: Component): boolean {
  const { runsJobs, buffers, notCallable } = component.type;
  if (runsJobs === true) return consumedBy(component) === undefined;
  return component.calls.length > 0 && (buffers === true || notCallable !== undefined);
}

/** Returns the components that the requests of `source` reach with their priority. */
function reachedBy(source: Component, all: Components): ReadonlySet<Component> {
  const consumers = [...all.values()].filter((one) => consumedBy(one) !== undefined);
  const reached = new Set([source]);
  for (const one of reached) {
    if (one !== source && startsRequests(one)) continue;
    const names = [...resolvedCalls(one, all).map(({ to }) => to), deadLetterQueueOf(one) ?? ''];
    for (const next of names.flatMap((name) => all.get(name) ?? [])) reached.add(next);
    for (const next of consumers) if (consumedBy(next) === one.name) reached.add(next);
  }
  return reached;
}

/** Returns the client groups, and the other components that start requests, whose requests reach a component. */
export const sourcesOf = (component: Component, all: Components): readonly Component[] =>
  [...all.values()].filter((one) => startsRequests(one) && reachedBy(one, all).has(component));

export function prioritiesAt(component: Component, all: Components): ReadonlySet<number> {
  const found = new Set<number>();
  for (const source of [...all.values()].filter(startsRequests)) {
    const priority = valueOf(source, PRIORITY) ?? 0;
    if (!found.has(priority) && reachedBy(source, all).has(component)) found.add(priority);
  }
  return found;
}

export function priorityWarnings(clients: Component, { components }: Validation): readonly Inconsistency[] {
  if (!isSet(clients, PRIORITY)) return [];
  const path = pathTo(clients, PRIORITY);
  const priority = valueOf(clients, PRIORITY);
  const users = [...reachedBy(clients, components)].filter((one) => one.type.priorityUse?.(one) !== undefined);
  if (users.length === 0) {
    const advice = 'set `load shedding` or `queue discipline: priority` on a server, or `priorities` on a queue';
    return noEffectIf(true, path, `these requests reach no component that uses priorities; ${advice}`);
  }
  const matters = (one: Component): boolean =>
    (priority !== 0 && one.type.priorityUse?.(one) === 'limits') || prioritiesAt(one, components).size > 1;
  const message = `all requests to "${users[0]?.name}" have priority ${priority}, so none is preferred; give the other clients another \`priority\` (the default is 0, \`critical\`)`;
  return users.some(matters) ? [] : [{ path, message, isWarning: true }];
}
