/** The values of a swept parameter as positions on a chart. Fields of YAML designs have text values, such as `70/s` or `exponential 5ms`. */
import { parseDuration } from '../../sim/base/time.ts';
import { figureText } from './metric-text.ts';

export interface ChartAxis {
  positionOf(value: unknown): number;
  /** Absent for plain numbers. */
  readonly labelAt?: (position: number) => string;
}

const QUANTITY = /^([a-z ]*)(\d+(?:\.\d+)?) ?([a-zµ%/]*)$/;
const TIME_UNIT = /^(?:us|µs|ms|s|m|min|h)$/;

/** Undefined unless all values are numbers, or quantities of one kind. */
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
    labelAt: (position) => `${figureText(position, isDuration)}${isDuration ? '' : firstUnit}`,
  };
}
