/** Fills in the rates and the endpoints of the client groups. */
import { Pair, Scalar, type YAMLMap } from 'yaml';
import { isSet, valueOf, type Field } from '../../design/core/field.ts';
import { keyOf } from '../../design/core/yaml-tree.ts';
import type { Component } from '../../design/framework/component-type.ts';
import { READS } from '../../design/framework/request-fields.ts';
import { COMPONENTS } from '../../design/language/top-level.ts';
import { percentText } from '../output/values.ts';
import { sumOf } from '../base/collections.ts';
import { callsIn, optionsOf, writeCalls } from './call-lists.ts';
import { fillPolicy, fillRouting } from './call-options.ts';
import { endpointName, fieldNamed, type Context } from './context.ts';
import { remove, type Draft, type Edit } from './draft.ts';
import { callsFrom, mixOf, type LearnedComponent, type LearnedStep } from './learned.ts';

export interface ClientGroup {
  readonly part: LearnedComponent;
  /** The group of the design that calls the same component. */
  readonly model: Component;
  /** It differs from the name of `model` if another recorded group has taken that one, so that a copy is added. */
  readonly name: string;
  /** The recorded service that the group stands for, such as a load generator that has spans of its own. */
  readonly generator: LearnedComponent | undefined;
}

const isClosedLoop = (clients: Component): boolean => isSet(clients, fieldNamed(clients, 'users') as Field);

const stepOf = ({ works }: LearnedComponent): LearnedStep => works[0]?.calls[0] as LearnedStep;

/** Returns the recorded calls of a group with their shares, one for each endpoint. */
const stepsOf = (part: LearnedComponent, { matching }: Context): readonly (readonly [LearnedStep, number])[] =>
  mixOf(part).map(([endpoint, share]) => [matching.forwarded({ to: stepOf(part).to, fields: { endpoint } }), share]);

export function clientGroups(context: Context): readonly ClientGroup[] {
  const { learned, matching } = context;
  const existing = [...matching.components.values()].filter(({ type }) => type.clients !== undefined);
  const parts = [...learned.parts.values()].filter(({ type }) => type === 'clients');
  const candidates = (part: LearnedComponent): readonly Component[] =>
    existing.filter(({ calls }) =>
      calls.some(
        ({ to }) =>
          matching.reached(to, stepOf(part).to) ??
          stepsOf(part, context).every(([step]) => matching.reached(to, step.to)),
      ),
    );
  const generatorOf = (part: LearnedComponent): LearnedComponent | undefined => {
    const { to } = stepOf(part);
    return matching.namesOf(to).length === 0 ? learned.parts.get(to) : undefined;
  };
  const chosen = new Map<LearnedComponent, Component>();
  const rules = [
    (part: LearnedComponent, one: Component) => (generatorOf(part) ?? part).name === one.name,
    (part: LearnedComponent, one: Component) => (part.fields['reads'] === '0%') === (valueOf(one, READS) === 0),
    () => true,
  ];
  for (const fits of rules) {
    for (const part of parts.filter((one) => !chosen.has(one))) {
      const free = candidates(part).find((one) => fits(part, one) && ![...chosen.values()].includes(one));
      if (free !== undefined) chosen.set(part, free);
    }
  }
  const names = new Set(matching.components.keys());
  return parts.flatMap((part) => {
    const model = chosen.get(part) ?? candidates(part).find((one) => !isClosedLoop(one));
    if (model === undefined) return [];
    const generator = generatorOf(part);
    let name = (chosen.get(part) ?? generator ?? part).name;
    for (let n = 2; !chosen.has(part) && names.has(name); n++) name = `${part.name}-${n}`;
    names.add(name);
    return [{ part, model, name, generator }];
  });
}

export function clientEdits(group: ClientGroup, context: Context): readonly Edit[] {
  const { part, model, name, generator } = group;
  const edit = (subject: string, apply: (draft: Draft, map: YAMLMap) => void): Edit => ({
    subject: `The ${subject} of "${name}"`,
    apply: (draft) => apply(draft, mapOfGroup(draft, group)),
  });
  return [
    edit('rate', (draft, map) => fillRate(draft, map, group, context)),
    edit('endpoint mix', (draft, map) => fillMix(draft, map, group, context)),
    edit('share of reads', (draft, map) => fillReads(draft, map, group, context)),
    edit('timeout', (draft, map) => {
      const [call] = callsIn(map) as [Pair];
      const label = `The call from "${name}" to "${keyOf(call)}"`;
      const filled = { label, values: model.calls[0]?.values ?? {}, options: optionsOf(call) };
      fillPolicy(draft, filled, stepOf(generator ?? part), context);
      fillRouting(draft, filled.options, keyOf(call), stepOf(generator ?? part), context);
      writeCalls(map, [call]);
    }),
  ];
}

/** Adds the group if it is a copy. */
function mapOfGroup(draft: Draft, { part, model, name }: ClientGroup): YAMLMap {
  const components = draft.section(COMPONENTS);
  if (name !== model.name && !components.has(name)) {
    const copy = draft.copy(draft.component(model.name));
    const at = components.items.findIndex((pair) => keyOf(pair) === model.name);
    const { spaceBefore } = (components.items[at + 1]?.key ?? {}) as Scalar;
    components.items.splice(at + 1, 0, new Pair(Object.assign(new Scalar(name), { spaceBefore }), copy));
    const kind = part.fields['reads'] === '0%' ? 'that reach a queue' : `that "${model.name}" does not send`;
    draft.warn(`The client group "${name}" is added as a copy of "${model.name}", for the recorded requests ${kind}.`);
  }
  return draft.component(name);
}

function fillRate(draft: Draft, map: YAMLMap, { part, model, name }: ClientGroup, { design, learned }: Context): void {
  const rate = fieldNamed(model, 'rate') as Field;
  if (isClosedLoop(model))
    return draft.warn(`"${name}" has a number of \`users\`, so the recorded rate is not filled in.`);
  const mean = learned.recorded[part.name]?.['rate'];
  const isCutShort = Array.isArray(part.fields['rate']) && learned.design.run > design.run && mean !== undefined;
  if (isCutShort)
    draft.warn(`The recorded rate of "${name}" changes for longer than the \`duration\`, so its mean is filled in.`);
  draft.set(map, rate, isCutShort ? mean : part.fields['rate']);
}

function fillMix(draft: Draft, map: YAMLMap, { part, model }: ClientGroup, context: Context): void {
  const named = stepsOf(part, context).map(([{ to, fields }, share]) => {
    const callee = context.matching.reached(model.calls[0]?.to as string, to);
    return { endpoint: callee && endpointName(callee, fields['endpoint'], context), share };
  });
  const groups = [...Map.groupBy(named, ({ endpoint }) => endpoint)];
  if (groups.every(([endpoint]) => endpoint === undefined)) return;
  const mix = groups.filter(([endpoint]) => endpoint !== undefined);
  const total = sumOf(mix, ([, group]) => sumOf(group, ({ share }) => share));
  const shares = mix.map(([endpoint, group]) => [endpoint, percentText(sumOf(group, ({ share }) => share) / total)]);
  const one = fieldNamed(model, 'endpoint') as Field;
  const several = fieldNamed(model, 'endpoints') as Field;
  remove(map, mix.length === 1 ? several : one);
  if (mix.length === 1) draft.set(map, one, mix[0]?.[0]);
  else draft.set(map, several, Object.fromEntries(shares));
}

/** A recording does not tell reads from writes. But a queue ignores reads, and a cache serves no writes. */
function fillReads(draft: Draft, map: YAMLMap, { part, model, name }: ClientGroup, { learned }: Context): void {
  const sendsWrites = part.fields['reads'] === '0%';
  if (!sendsWrites && !callsFrom(part, learned).some(({ fields }) => fields['cache'] !== undefined)) return;
  const [reads, reason] = sendsWrites ? ['0%', 'a queue ignores reads'] : ['100%', 'a hit rate applies only to reads'];
  if (valueOf(model, READS) === (sendsWrites ? 0 : 1) && name === model.name) return;
  if (name === model.name) draft.warn(`"${name}" now has \`reads: ${reads}\`, because ${reason}.`);
  draft.set(map, READS, reads, reason);
}
