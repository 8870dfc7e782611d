/** Fills in the capacity and the work of a component. */
import type { YAMLMap } from 'yaml';
import { valueOf, type Field } from '../../design/core/field.ts';
import { countBounds } from '../../design/core/uncertainty.ts';
import type { Component } from '../../design/framework/component-type.ts';
import { INSTANCES } from '../../design/framework/standard-fields.ts';
import { ENDPOINTS } from '../../design/framework/validation.ts';
import { isBuiltIn } from '../../design/language/component-types.ts';
import { SEVERAL_PUBLISHERS } from '../output/component-text.ts';
import { endpointName, fieldNamed, type Context } from './context.ts';
import { isGuess, mapIn, pairAt, remove, textOf, unfold, type Draft, type Edit } from './draft.ts';
import { overallTime, type LearnedComponent, type Work } from './learned.ts';
import { isProxy } from './matching.ts';

const WORK_FIELDS: readonly string[] = ['service time', 'latency', 'error rate'];

/** Returns the map of a component or of one of its endpoints, and adds the endpoint if it is missing. */
export function mapOfWork(map: YAMLMap, endpoint: string | undefined): YAMLMap {
  return endpoint === undefined ? map : mapIn(pairAt(unfold(mapIn(pairAt(unfold(map), ENDPOINTS))), endpoint));
}

export function componentEdits(component: Component, part: LearnedComponent, context: Context): readonly Edit[] {
  const edit = (subject: string, apply: (draft: Draft, map: YAMLMap) => void): Edit => ({
    subject: `The ${subject} of "${component.name}"`,
    apply: (draft) => apply(draft, draft.component(component.name)),
  });
  if (isProxy(component)) return [];
  // The queue of a learned design has no measured times.
  if (part.type === 'queue') {
    const field = fieldNamed(component, 'deduplication');
    const value = part.fields['deduplication'];
    if (field === undefined || value === undefined) return [];
    return [edit('deduplication', (draft, map) => fillDeduplication(draft, map, component, field))];
  }
  const instances = edit('number of instances', (draft, map) => fillInstances(draft, map, component, part, context));
  if (!isBuiltIn(component.is)) {
    const warning = `"${component.name}" is a custom component, so its code decides its service time and concurrency. Learn without --into to see the recorded ones.`;
    return [edit('service time', (draft) => draft.warn(warning)), instances];
  }
  return [
    edit('service time', (draft, map) => fillWork(draft, map, component, part, context)),
    edit('concurrency', (draft, map) => fillConcurrency(draft, map, component, part)),
    instances,
  ];
}

/** What the owner states about the broker is kept, because the recording only shows that it needs separate messages. */
function fillDeduplication(draft: Draft, map: YAMLMap, component: Component, field: Field): void {
  if (textOf(map, field) === undefined) draft.set(map, field, 'no', SEVERAL_PUBLISHERS);
  else if (valueOf(component, field) === true)
    draft.warn(
      `"${component.name}" has \`deduplication: yes\`, so it drops some recorded messages. ${SEVERAL_PUBLISHERS}`,
    );
}

function fillWork(draft: Draft, map: YAMLMap, component: Component, part: LearnedComponent, context: Context): void {
  const fill = (target: YAMLMap, fields: Work['fields'], names: readonly string[]): void => {
    for (const name of names) {
      const field = fieldNamed(component, name);
      if (field !== undefined) draft.set(target, field, fields[name]);
      else if (fields[name] !== undefined)
        draft.warn(
          `"${component.name}" has type ${component.type.name}, which has no \`${name}\` for the recorded value.`,
        );
    }
  };
  const declared = component.type.endpoints?.(component);
  const names = part.works.map(({ endpoint }) => endpointName(component, endpoint, context));
  if (fieldNamed(component, 'latency') !== undefined && (declared !== undefined || part.works.length === 1)) {
    // Endpoints would inherit these, although the recording shows none.
    for (const field of component.type.fields)
      if (['latency', 'error rate'].includes(field.name) && names[0]) remove(map, field);
    for (const [i, { fields }] of part.works.entries()) fill(mapOfWork(map, names[i]), fields, WORK_FIELDS);
  } else {
    const errorRate = part.works.map(({ fields }) => fields['error rate']).find(Boolean);
    fill(map, { 'service time': overallTime(part, context.learned), 'error rate': errorRate }, [
      'service time',
      'error rate',
    ]);
    for (const [i, work] of part.works.entries()) {
      if (names[i] === undefined) continue;
      fill(mapOfWork(map, names[i]), { 'service time': overallTime(part, context.learned, [work]) }, ['service time']);
    }
    if (declared === undefined && part.works.length > 1 && fieldNamed(component, 'service time') !== undefined)
      draft.warn(
        `"${component.name}" has type ${component.type.name}, which has no endpoints, so its ${part.works.length} recorded operations share one \`service time\`.`,
      );
  }
  if (part.fields['hit rate'] !== undefined) fill(map, part.fields, ['hit rate']);
  for (const name of declared?.filter((one) => !names.includes(one)) ?? []) {
    const patterns = names.filter((one) => one?.replace(/-[a-z]$/, '') === name);
    const state =
      patterns.length > 1 ? `is recorded as ${patterns.join(', ')}, by its calls` : 'is not in the recording';
    draft.warn(`The endpoint "${name}" of "${component.name}" ${state}, and keeps its numbers.`);
  }
}

const amountOf = (text: string): number => (text === 'unlimited' ? Infinity : Number(text));

function fillConcurrency(draft: Draft, map: YAMLMap, component: Component, part: LearnedComponent): void {
  for (const name of ['concurrency', 'cores', 'threads']) {
    const field = fieldNamed(component, name);
    const value = part.fields[name];
    if (field === undefined || value === undefined) continue;
    const text = isGuess(map, field) ? undefined : textOf(map, field);
    const stated = text === undefined || countBounds(text) !== undefined ? undefined : text;
    const { pessimistic = String(value), optimistic = String(value) } = countBounds(value) ?? {};
    // A value that the owner knows is better than a range that includes it.
    if (stated !== undefined && amountOf(pessimistic) <= amountOf(stated) && amountOf(stated) <= amountOf(optimistic))
      continue;
    if (stated !== undefined)
      draft.warn(`"${component.name}" had \`${name}: ${stated}\`, which the recorded ${String(value)} replaces.`);
    draft.set(map, field, value, part.evidence.get(name));
  }
}

function fillInstances(
  draft: Draft,
  map: YAMLMap,
  component: Component,
  part: LearnedComponent,
  { matching }: Context,
): void {
  const field = fieldNamed(component, INSTANCES.name);
  const recorded = Number(part.fields['instances'] ?? 1);
  // The spans of a cache's callers do not show its nodes.
  if (field === undefined || component.type.isCache === true) return;
  const instances = Math.max(1, Math.round(recorded / matching.namesOf(part.name).length));
  const before = Number(valueOf(component, field));
  if (instances === before) return;
  if (textOf(map, field) !== undefined)
    draft.warn(
      `"${component.name}" had ${before} instances, but the recording shows ${instances}, which replaces them.`,
    );
  draft.set(map, field, instances);
}
