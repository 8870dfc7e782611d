/**
 * Converts a process's metrics to Prometheus' naming conventions: counters end in `_total`, and time histograms are in
 * seconds.
 */
import type { Measured } from '../../sim/index.ts';
import { labelsOf, NAME, type Labels } from './promql/labels.ts';
import type { Sample } from './promql/sample.ts';

const plain = (name: string): string => name.replaceAll(/[^\w:]/g, '_').replace(/^(?=\d)/, '_');

/**
 * Returns the samples of one scrape. A label that collides with a target label gets the prefix `exported_`, so that no
 * target can impersonate another.
 */
export function scrapedSamples({ counters, gauges, histograms }: Measured, target: Labels): readonly Sample[] {
  const taken = target.map(([name]) => name);
  const sample = (name: string, labels: Labels, value: number, le?: string): Sample => {
    const own = labels.map(([label, text]) => [taken.includes(label) ? `exported_${label}` : label, text] as const);
    return { labels: labelsOf([...own, ...target, ['le', le ?? ''], [NAME, name]]), value };
  };
  return [
    ...counters.map(([name, value, labels]) => sample(`${plain(name)}_total`, labels, value)),
    ...gauges.map(([name, value, labels]) => sample(plain(name), labels, value)),
    ...histograms.flatMap(({ name: text, labels, buckets, count, sum }) => {
      const name = `${plain(text)}_seconds`;
      return [
        ...buckets.map(([bound, n]) => sample(`${name}_bucket`, labels, n, String(bound / 1_000_000))),
        sample(`${name}_bucket`, labels, count, '+Inf'),
        sample(`${name}_sum`, labels, sum / 1_000_000),
        sample(`${name}_count`, labels, count),
      ];
    }),
  ];
}
