/**
 * Maps the values of a swept parameter to chart positions. Fields of YAML designs have string values, such as `70/s` or
 * `exponential 5ms`.
 */
import { parseDuration } from '../../sim/base/time.ts';
import { formatMetric } from './metric-text.ts';

export interface ChartAxis {
  positionOf(value: unknown): number;
  /** Formats the label for a position. Absent for plain numbers. */
  readonly labelAt?: (position: number) => string;
}

const QUANTITY = /^([a-z ]*)(\d+(?:\.\d+)?) ?([a-zµ%/]*)$/;
const TIME_UNIT = /^(?:us|µs|ms|s|m|min|h)$/;

/** Returns undefined unless all values are numbers, or all are quantities of the same kind. */
export function chartAxis(values: readonly unknown[]): ChartAxis | undefined {
  if (values.every((value) => typeof value === 'number')) return { positionOf: Number };
  const partsOf = (value: unknown): readonly string[] => QUANTITY.exec(String(value))?.slice(1) ?? [];
  const kinds = values.map((value) => {
    const [prefix, , unit = ''] = partsOf(value);
    return prefix === undefined ? undefined : `${prefix}:${TIME_UNIT.test(unit) ? 's' : unit}`;
  });
  if (kinds[0] === undefined || kinds.some((kind) => kind !== kinds[0])) return undefined;
  const [, , firstUnit = ''] = partsOf(values[0]);
  const isDuration = TIME_UNIT.test(firstUnit);
  return {
    positionOf(value) {
      const [, amount, unit] = partsOf(value);
      return Number(amount) * (isDuration ? parseDuration(`1${unit}`, 'unit') : 1);
    },
    labelAt: (position) => `${formatMetric(position, isDuration)}${isDuration ? '' : firstUnit}`,
  };
}
