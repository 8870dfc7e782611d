/** Formats a prediction for the terminal and as CSV. */
import { printable } from '../../explain/base/printable.ts';
import type { Cells } from '../experiment/rows.ts';
import type { Metric, Prediction } from '../../learn/predict/prediction.ts';
import { csvLine } from '../base/csv.ts';
import { paragraph, textTable } from '../experiment/text-table.ts';
import { bottleneckSentence, legendOf, metricCells, saturationCells, type View } from './cells.ts';

const tableOf = ({ head, rows }: Cells): readonly string[] =>
  rows.length === 0
    ? []
    : [
        textTable(
          head,
          rows.map((row) => row.map(printable)),
          head.length,
        ),
      ];

export function predictionText(prediction: Prediction, view: View = 'predicted'): string {
  if (prediction.rows.length === 0) return 'The clients sent no request. Raise the load or the duration.';
  const warnings = prediction.warnings.map(({ message }) => `warning: ${message}`);
  return [
    paragraph(printable(bottleneckSentence(prediction))),
    ...tableOf(metricCells(prediction, view)),
    legendOf(prediction, view).join('\n'),
    ...tableOf(saturationCells(prediction)),
    ...(warnings.length === 0 ? [] : [warnings.map(printable).join('\n')]),
  ].join('\n\n');
}

const finite = (value: number | undefined): number | string => (Number.isFinite(value) ? (value as number) : '');

/** Returns one line for each metric of each subject. An unlimited value is empty. */
export function predictionCsv({ rows, saturation, collapse }: Prediction): string {
  const metrics = rows.flatMap(({ name, kind, predicted, recorded, replayed }) =>
    Object.entries(predicted).map(([metric, { value, low, high }]) => [
      name,
      kind,
      metric,
      ...[value, low, high, recorded?.[metric as Metric], replayed?.[metric as Metric]].map(finite),
    ]),
  );
  const limits = saturation.flatMap(({ component, utilisation, load, ratePerSecond }) =>
    Object.entries({ utilisation, saturationLoad: load, saturationPerSecond: ratePerSecond }).map(
      ([metric, { value, low, high }]) => [component, 'component', metric, ...[value, low, high].map(finite), '', ''],
    ),
  );
  const storm =
    collapse === undefined ? [] : [['', 'design', 'collapseLoad', finite(collapse.lowestLoad), '', '', '', '']];
  const head = ['name', 'kind', 'metric', 'value', 'low', 'high', 'recorded', 'replayed'];
  return [head, ...metrics, ...limits, ...storm].map(csvLine).join('');
}
