/**
 * Exponential variates with mean 1, by the ziggurat method with 256 layers (Marsaglia and Tsang, "The ziggurat method
 * for generating random variables", 2000). In 98.9 % of cases it needs one random value, one comparison and one
 * multiplication instead of a logarithm.
 *
 * The low 8 bits of the value select the layer, and all 32 give the position in it. A layer therefore has 2²⁴ distinct
 * values, at most 4.6e-7 of the mean apart. The tables are built at load time with deterministic maths.
 */
import { exp, ln } from '../base/maths.ts';
import type { RandomSource } from './random-source.ts';

/** The start of the tail, and the area of each layer. */
const TAIL = 7.69711747013105;
const AREA = 0.003949659822581557;

/**
 * For each layer: the threshold for immediate acceptance, the width of one step, and the curve's height at the right
 * edge.
 */
const SURE = new Float64Array(256);
const STEP = new Float64Array(256);
const HEIGHT = new Float64Array(256);

function fillTables(): void {
  const base = AREA / exp(-TAIL);
  SURE[0] = (TAIL / base) * 2 ** 32;
  STEP[0] = base / 2 ** 32;
  HEIGHT[0] = 1;
  let edge = TAIL;
  STEP[255] = edge / 2 ** 32;
  HEIGHT[255] = exp(-edge);
  for (let layer = 254; layer >= 1; layer--) {
    const inner = -ln(AREA / edge + exp(-edge));
    SURE[layer + 1] = (inner / edge) * 2 ** 32;
    STEP[layer] = inner / 2 ** 32;
    HEIGHT[layer] = exp(-inner);
    edge = inner;
  }
}
fillTables();

/** Returns an exponential variate with mean 1. It consumes 1.03 random values on average. */
export function standardExponential(source: RandomSource): number {
  const bits = source.next() * 2 ** 32;
  const layer = bits & 255;
  if (bits < (SURE[layer] as number)) return bits * (STEP[layer] as number);
  return edgeOfLayer(source, bits, layer);
}

function edgeOfLayer(source: RandomSource, bits: number, layer: number): number {
  if (layer === 0) return TAIL - ln(1 - source.next()); // The tail of an exponential is again exponential.
  const x = bits * (STEP[layer] as number);
  const low = HEIGHT[layer] as number;
  const high = HEIGHT[layer - 1] as number;
  if (low + (1 - source.next()) * (high - low) < exp(-x)) return x;
  return standardExponential(source);
}
