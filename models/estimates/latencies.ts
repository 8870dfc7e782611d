/**
 * Typical latencies, to an order of magnitude, as published by Jeff Dean and Peter Norvig for machines of about 2012.
 */
import type { EstimateStep } from './estimate.ts';
import { countText, timeText } from './quantities.ts';

const NANOSECONDS = {
  'first-level cache': 0.5,
  'second-level cache': 7,
  'lock and unlock': 25,
  'main memory': 100,
  'compress 1 kB': 10e3,
  'send 1 kB at 1 Gbit/s': 10e3,
  'read 4 kB from an SSD': 150e3,
  'read 1 MB from memory': 250e3,
  'round trip in a data centre': 500e3,
  'read 1 MB from an SSD': 1e6,
  'seek on a disk': 10e6,
  'read 1 MB from a disk': 30e6,
  'round trip between continents': 150e6,
};

/**
 * Returns the "latency numbers every programmer should know" in seconds, fastest first, each with the number of such
 * operations per second.
 */
export const typicalLatencies = (): readonly EstimateStep[] =>
  Object.entries(NANOSECONDS).map(([name, time]) => ({
    name,
    value: time / 1e9,
    text: timeText(time / 1e9),
    formula: `1 s ÷ ${countText(1e9 / time)}`,
  }));
