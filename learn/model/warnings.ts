/** Warns about the limits and times that a recording cannot determine. */
import type { Micros } from '../../sim/index.ts';
import { listed } from '../base/collections.ts';
import type { LearnedComponent } from './design.ts';
import { recordedOf, type NamedComponent } from './layout.ts';

/** Fewer requests do not show a p95. */
const FEW_REQUESTS = 20;

function limitAdvice(components: readonly LearnedComponent[]): string {
  const { name } = components[0] as LearnedComponent;
  return `state the limits, as in --cores ${name}=4 or --threads ${name}=16`;
}

function sampleNotes(components: readonly LearnedComponent[]): string[] {
  const open = components.filter(({ capacity }) => capacity.cores.high === Infinity);
  if (open.length === 0) return [];
  return [
    `A sample does not show queues, so it cannot determine the cores, pools or saturation load of ${listed(open.map(({ name }) => name))}.`,
    `To predict a higher load, record every trace, or ${limitAdvice(open)}.`,
  ];
}

function roundingNotes(components: readonly LearnedComponent[]): string[] {
  const rounded = components.filter(({ capacity }) => capacity.rounding !== undefined);
  if (rounded.length === 0) return [];
  const step = Math.max(...rounded.map(({ capacity }) => capacity.rounding as Micros));
  return [
    `The start times of ${listed(rounded.map(({ name }) => name))} are rounded to ${step / 1_000} ms, which hides queues and the order of calls. Export exact times, or ${limitAdvice(rounded)}.`,
  ];
}

function fewRequestNotes(named: readonly NamedComponent[]): string[] {
  const rare = named.flatMap(({ name, endpoints }) =>
    endpoints
      .filter(({ requests }) => recordedOf(requests).length < FEW_REQUESTS)
      .map((one) => (endpoints.length === 1 ? name : `${name}.${one.name}`)),
  );
  if (rare.length === 0) return [];
  return [
    `The times of ${listed(rare)} come from fewer than ${FEW_REQUESTS} requests, which do not show a distribution or its tail. Record for longer.`,
  ];
}

export const modelWarnings = (
  named: readonly NamedComponent[],
  learned: readonly LearnedComponent[],
  sampling: number,
): string[] => [...(sampling < 1 ? sampleNotes(learned) : []), ...roundingNotes(learned), ...fewRequestNotes(named)];
