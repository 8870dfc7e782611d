/** Weights of flows: by name, or 1. */
import { numberWithin } from '../../sim/index.ts';

/** Above 0; a flow that is not named has weight 1. */
export type FlowWeights = Readonly<Record<string, number>>;

/** Throws ConfigError. */
export function weightsOf(weights: FlowWeights = {}, field: string): (flow: string) => number {
  for (const [flow, weight] of Object.entries(weights)) numberWithin(weight, `${field}.${flow}`, { above: 0 });
  const known = new Map(Object.entries(weights));
  return (flow) => known.get(flow) ?? 1;
}
