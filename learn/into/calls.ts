/**
 * Fills in the calls of a component. The design decides which components it calls, and the recording decides from which
 * endpoints, how often and in which stages. With endpoints, the component's own `calls` remain as their default options.
 */
import type { Pair, YAMLMap } from 'yaml';
import type { CallDesign } from '../../design/core/design.ts';
import { valueOf, type Field } from '../../design/core/field.ts';
import { percent } from '../../design/core/value-types.ts';
import { keyOf } from '../../design/core/yaml-tree.ts';
import {
  ASYNC,
  CALL_ENDPOINT,
  CALL_PARALLEL,
  FALLBACK,
  NETWORK_DELAY,
  ROUTING,
  SHARE,
  TIMES,
} from '../../design/framework/call-fields.ts';
import { CALL_CACHE, CALL_FOR, CALL_TIMEOUT, OPTIONAL, supportedOptions } from '../../design/framework/calls.ts';
import type { Component, ComponentType } from '../../design/framework/component-type.ts';
import { withCacheAside } from '../../design/framework/listed-caches.ts';
import { CALLS } from '../../design/framework/validation.ts';
import { percentText } from '../output/values.ts';
import { callsIn, newCall, optionsOf, writeCalls } from './call-lists.ts';
import { fillPolicy, fillRouting, networkDelayOf } from './call-options.ts';
import { mapOfWork } from './components.ts';
import { endpointName, fieldNamed, type Context } from './context.ts';
import { isGuess, remove, textOf, type Draft, type Edit } from './draft.ts';
import type { LearnedComponent, LearnedStep, Work } from './learned.ts';
import { isProxy } from './matching.ts';

/** The options that the recording determines for each call. */
const MEASURED: readonly Field[] = [CALL_ENDPOINT, CALL_CACHE, SHARE, TIMES, CALL_PARALLEL, ASYNC, NETWORK_DELAY];

/** A recorded call with the call of the design that it stands for. */
interface Routed {
  readonly step: LearnedStep;
  readonly to: string;
  readonly callee: Component;
  readonly cache: string | undefined;
}

export const callEdits = (caller: Component, part: LearnedComponent, context: Context): readonly Edit[] =>
  isProxy(caller) || (caller.calls.length === 0 && part.works.every(({ calls }) => calls.length === 0))
    ? []
    : [
        {
          subject: `The calls of "${caller.name}"`,
          apply: (draft) => new CallFiller(draft, caller, context).fill(part),
        },
      ];

class CallFiller {
  private readonly draft: Draft;
  private readonly caller: Component;
  private readonly context: Context;
  private readonly map: YAMLMap;
  /** The callees and caches of the design that the recording shows. */
  private readonly seen = new Set<string>();
  /** The options of each callee that only endpoints list, for the calls of new endpoints. */
  private readonly models = new Map<string, readonly [YAMLMap, CallDesign]>();

  constructor(draft: Draft, caller: Component, context: Context) {
    this.draft = draft;
    this.caller = caller;
    this.context = context;
    this.map = draft.component(caller.name);
    for (const call of caller.calls.filter(({ to }) => !caller.calls.some((one) => one.to === to && !one.endpoint))) {
      const written = callsIn(mapOfWork(this.map, call.endpoint)).find((one) => keyOf(one) === call.to) as Pair;
      if (!this.models.has(call.to)) this.models.set(call.to, [draft.copy(optionsOf(written)), call]);
    }
  }

  fill({ works }: LearnedComponent): void {
    const { caller, draft, map } = this;
    const routed = works.map((work) => this.routed(work));
    const hasEndpoints = works[0]?.endpoint !== undefined;
    if (hasEndpoints && caller.type.endpoints === undefined) {
      if (routed.flat().length > 0)
        draft.warn(
          `"${caller.name}" has type ${caller.type.name}, which has no endpoints, so its calls keep their numbers.`,
        );
      return;
    }
    const common = hasEndpoints ? callsIn(map) : [];
    for (const call of common.filter((one) => this.seen.has(keyOf(one)))) this.clear(call);
    writeCalls(map, common);
    for (const [i, work] of works.entries())
      this.fillList(endpointName(caller, work.endpoint, this.context), routed[i] as readonly Routed[]);
    this.warnOfLostCaches(routed.flat());
    const parallel = fieldNamed(caller, 'parallel');
    if (parallel !== undefined && routed.some((calls) => calls.length > 1)) remove(map, parallel);
    const fallbacks = caller.calls.map((call) => valueOf(call, FALLBACK));
    for (const { to } of caller.calls.filter((call) => !this.seen.has(call.to) && !fallbacks.includes(call.to)))
      draft.warn(`${this.label(to)} is not in the recording, and keeps its numbers.`);
  }

  private label(to: string): string {
    return `The call from "${this.caller.name}" to "${to}"`;
  }

  private routed({ calls }: Work): readonly Routed[] {
    const { caller, draft } = this;
    const { matching } = this.context;
    const steps = calls.map((step) => matching.forwarded(step));
    const known = caller.calls.flatMap((call) => [call.to, valueOf(call, CALL_CACHE) ?? call.to]);
    let isStageOpen = false;
    return steps.flatMap((step) => {
      const [name] = matching.namesOf(step.to);
      const [cache] = typeof step.fields['cache'] === 'string' ? matching.namesOf(step.fields['cache']) : [];
      const to = known.find((one) => matching.reached(one, step.to) !== undefined);
      const joins = step.fields['parallel'] !== undefined;
      isStageOpen &&= joins;
      if (to === undefined) {
        if (name !== undefined)
          draft.warn(`${this.label(name)} is only in the recording. Add it to the design to fill it in.`);
        return [];
      }
      this.seen.add(to).add(cache ?? to);
      // If the first call of a stage is left out, the next one begins that stage.
      const begins = joins && !isStageOpen && step.fields['times'] === undefined;
      const fields = begins ? { ...step.fields, parallel: undefined } : step.fields;
      isStageOpen = true;
      return [{ step: { ...step, fields }, to, callee: matching.reached(to, step.to) as Component, cache }];
    });
  }

  /** The recorded calls to a store are those that a cache has let through, so only a recorded hit rate can keep it in front. */
  private warnOfLostCaches(routed: readonly Routed[]): void {
    const { caller, context, draft } = this;
    for (const call of withCacheAside(caller, caller.calls, context.matching.components)) {
      const cache = valueOf(call, CALL_CACHE);
      if (cache !== undefined && this.seen.has(call.to) && !routed.some((one) => one.to === call.to && one.cache))
        draft.warn(
          `${this.label(call.to)} no longer goes through "${cache}", because the recording shows no cache-aside there. It has its recorded share instead.`,
        );
    }
  }

  /** A cache that is listed before a store would serve the calls to that store, so plain lookups move behind it. */
  private withLookupsLast(calls: readonly Pair[], asides: readonly Pair[]): readonly Pair[] {
    const typeOf = (call: Pair): ComponentType | undefined => this.context.matching.components.get(keyOf(call))?.type;
    const last = calls.findLastIndex((call) => typeOf(call)?.storesValues === true && this.seen.has(keyOf(call)));
    const early = calls.filter((call, i) => i < last && typeOf(call)?.isCache === true && !asides.includes(call));
    for (const call of early) remove(optionsOf(call), CALL_PARALLEL);
    return [...calls.filter((call) => !early.includes(call)), ...early];
  }

  /** Removes the options that the recording replaces. */
  private clear(call: Pair): void {
    const options = optionsOf(call);
    const to = keyOf(call);
    const only = textOf(options, CALL_FOR);
    // A learned design sends only writes to a queue. For other callees, `share` counts reads and writes.
    const keepsFilter = only === 'writes' && this.context.matching.partOf(to)?.type === 'queue';
    const isGuessed = /guess: .*`for`/.test(options.comment ?? '') || isGuess(options, CALL_FOR);
    if (only !== undefined && !keepsFilter && !isGuessed)
      this.draft.warn(`${this.label(to)} had \`for: ${only}\`, which the recorded share of all requests replaces.`);
    for (const field of keepsFilter ? MEASURED : [...MEASURED, CALL_FOR]) remove(options, field);
    options.comment &&= options.comment.replace(/; guess: (.*)$/, (_all, names: string) =>
      names.includes(CALL_TIMEOUT.name) ? `; guess: \`${CALL_TIMEOUT.name}\`` : '',
    );
  }

  private fillList(endpoint: string | undefined, routed: readonly Routed[]): void {
    const { caller, draft } = this;
    const owner = mapOfWork(this.map, endpoint);
    const written = callsIn(owner);
    const listed = caller.calls.filter((call) => call.endpoint === endpoint);
    const used = new Set<Pair>();
    const take = (to: string): readonly [Pair, CallDesign['values']] => {
      const at = written.findIndex((call) => keyOf(call) === to && !used.has(call));
      const first = written.findIndex((call) => keyOf(call) === to);
      const [model, design] =
        first < 0 ? (this.models.get(to) ?? []) : [optionsOf(written[first] as Pair), listed[Math.max(at, first)]];
      const call = written[at] ?? newCall(to, model && draft.copy(model));
      used.add(call);
      const defaults = caller.calls.find((one) => one.to === to && one.endpoint === undefined);
      return [call, { ...defaults?.values, ...design?.values }];
    };
    const asides: Pair[] = [];
    const calls = routed.flatMap((one) => {
      const isListed = one.callee.type.storesValues === true && caller.calls.some(({ to }) => to === one.cache);
      const lookups = isListed ? [take(one.cache as string)[0]] : [];
      for (const lookup of lookups) this.clear(lookup);
      asides.push(...lookups);
      const [call, values] = take(one.to);
      this.fillCall(call, values, one);
      return [...lookups, call];
    });
    // An endpoint's entry for a callee that the recording shows only elsewhere would add calls that never happened.
    const rest = written.filter((call) => !used.has(call) && !this.seen.has(keyOf(call)));
    const isOrdered =
      calls.some((call) => !written.includes(call)) ||
      routed.some(({ step: { fields }, cache }) => (fields['parallel'] ?? fields['async'] ?? cache) !== undefined);
    for (const call of written.filter((one) => !used.has(one) && !rest.includes(one)))
      draft.warn(
        `${this.label(keyOf(call))} is removed from ${endpoint ?? 'its list'}, because the recording does not show it there.`,
      );
    const all = isOrdered ? [...rest, ...calls] : written.filter((call) => used.has(call) || rest.includes(call));
    if (all.length === 0) remove(owner, CALLS);
    writeCalls(owner, this.withLookupsLast(all, asides));
  }

  private fillCall(call: Pair, values: CallDesign['values'], { step, to, callee, cache }: Routed): void {
    const { draft, context } = this;
    const options = optionsOf(call);
    const missing = cache === undefined ? context.learned.parts.get(step.fields['cache'] as string) : undefined;
    const misses = 1 - (percent.parse(missing?.fields['hit rate']) ?? 0);
    const measured: Readonly<Record<string, unknown>> = {
      ...step.fields,
      endpoint: endpointName(callee, step.fields['endpoint'], context),
      cache,
      share: missing ? percentText(misses * (percent.parse(step.fields['share']) ?? 1)) : step.fields['share'],
      'network delay': networkDelayOf(step, context),
    };
    this.clear(call);
    const supported = supportedOptions(this.caller.type);
    if (supported.includes(OPTIONAL)) fillPolicy(draft, { label: this.label(to), values, options }, step, context);
    if (supported.includes(ROUTING)) fillRouting(draft, options, to, step, context);
    for (const field of [OPTIONAL, ...MEASURED])
      if (supported.includes(field) && measured[field.name] !== undefined)
        draft.set(options, field, measured[field.name]);
  }
}
