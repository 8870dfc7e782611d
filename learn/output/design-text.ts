/** Writes a learned design as YAML. Text from the recording appears only in names and comments. */
import { comment, flowMap, indented } from '../../design/import/output/lines.ts';
import type { LearnedDesign, Measurement } from '../model/design.ts';
import { clientLines, componentLines, WARM_UP } from './component-text.ts';
import { percentText, rateText, timeText } from './values.ts';

const SECOND = 1_000_000;
const MINUTE = 60 * SECOND;
const RARE_FAILURES = 0.005;

const recordedLine = ({ name, perSecond, requests, p50, p95, p99, errorRate }: Measurement): string =>
  `${name}: ${flowMap({
    rate: rateText(perSecond),
    requests,
    p50: timeText(p50),
    p95: timeText(p95),
    p99: timeText(p99),
    'error rate': percentText(errorRate),
  })}`;

/** The limits have a margin for chance, which is larger if the recording is too short to show a p99. */
function checkLines({ clients, recorded, longest }: LearnedDesign): readonly string[] {
  const groups = recorded.filter(({ name }) => clients.some((one) => one.name === name));
  const limits = groups.map(({ p99, requests }) => (requests < 100 ? 5 * longest : 3 * p99));
  const errors = groups.map(({ errorRate, requests }) => 2 * errorRate + 3 / requests);
  const errorLimit = Math.max(0.01, ...errors);
  // A failed request also misses a latency SLO, so that SLO allows for the recorded errors.
  const failures = Math.max(0, ...errors.filter((_, i) => (groups[i]?.errorRate ?? 0) > 0));
  const limit = timeText(Math.max(10_000, ...limits), 2);
  const share = Math.floor(99 - 100 * failures);
  const checks = [
    ...(share < 1
      ? []
      : [failures <= RARE_FAILURES ? `latency: p99 <= ${limit}` : `latency: ${share}% within ${limit}`]),
    ...(errorLimit < 1 ? [`error rate: at most ${percentText(Math.ceil(100 * errorLimit) / 100)}`] : []),
  ];
  if (groups.length === 0 || checks.length === 0) return [];
  return [
    comment('Placeholders with a margin above what was recorded. Replace them with your SLOs.'),
    'checks:',
    ...indented(checks),
    '',
  ];
}

const separated = (blocks: readonly (readonly string[])[]): readonly string[] =>
  blocks.flatMap((lines) => [...indented(lines).map((line) => line.trimEnd()), '']);

/** `origin` describes the recording, as in "Learned from <origin>". */
export function designText(design: LearnedDesign, origin: string): string {
  const { length, longest, clients, components, recorded, notes } = design;
  const longTimeout = Math.ceil((10 * longest + 1) / MINUTE) * MINUTE;
  const until = WARM_UP + length;
  const duration = until + Math.min(60 * MINUTE, Math.ceil((2 * longest + 1) / SECOND) * SECOND);
  const lines = [
    comment(`Learned from ${origin}.`),
    comment('"4 (3 to 6)" and "±5%" give the range that the recording allows. Runs use the first value.'),
    comment(
      `A timeout of ${timeText(longTimeout)} means that the recording shows none. Retries show only where calls failed.`,
    ),
    ...notes.map((note) => comment(note)),
    'question: Does the system keep its recorded latency?',
    `duration: ${timeText(duration, 6)}`,
    '',
    'network:',
    `  latency: none ${comment('Each call has its own `network delay`.')}`,
    '',
    'components:',
    ...separated(clients.map((one) => clientLines(one, until, longTimeout))),
    ...separated(components.map((one) => componentLines(one, longTimeout))),
    ...checkLines(design),
    comment('The latency of a component does not include the `network delay` of the calls to it.'),
    'recorded:',
    ...indented(recorded.map(recordedLine)),
  ];
  return `${lines.join('\n')}\n`;
}
