/** The weights of flows in fair queueing. */
import { numberWithin } from '../../sim/index.ts';

/** The positive weight of each flow, by name. A flow that is not listed has weight 1. */
export type FlowWeights = Readonly<Record<string, number>>;

/**
 * Returns a function that looks up the weight of a flow.
 * @throws ConfigError if a weight is not positive.
 */
export function weightsOf(weights: FlowWeights = {}, field: string): (flow: string) => number {
  for (const [flow, weight] of Object.entries(weights)) numberWithin(weight, `${field}.${flow}`, { above: 0 });
  const known = new Map(Object.entries(weights));
  return (flow) => known.get(flow) ?? 1;
}
