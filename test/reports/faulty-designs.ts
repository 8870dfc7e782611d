/** Generates short YAML designs with up to two faults, each on any component or node that a run lists. */
import * as fc from 'fast-check';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { topologyOf } from '../../sim/index.ts';
import { designText, subsystems } from '../design/verdicts/design-arbitrary.ts';

/** `X` stands for the target. */
const FAULTS = [
  ...['restart: X', 'destroy: X', 'connection reset: "* -> X"', 'clock step: X, by: -300ms'],
  ...[
    ...['crash: X', 'wipe: X', 'pause: X', 'stall: X', 'isolate: X', 'disk full: X', 'partition: [X, "*"]'],
    ...['slow: X, by: 20x', 'slow: X, by: 80ms', 'disk slow: X, by: 50x', 'clock drift: X, ppm: 5000'],
    ...['loss: "X -> *", probability: 20%', 'link delay: "* -> X", by: 30ms', 'clog: "X -> *"'],
    ...[
      'jitter: "* -> X", extra: exponential 10ms',
      'noisy neighbour: X, by: 10x',
      'bandwidth: "X -> *", bytes per second: 20 kB/s',
    ],
    ...['crash loop: X, every: 300ms, down: 50ms', 'breakdowns: X, mtbf: 300ms, mttr: 100ms'],
    'flapping: [X, "*"], up: 100ms, down: 150ms',
  ].map((fault) => `${fault}, for: 700ms`),
];

const faults = fc.array(
  fc.record({ form: fc.constantFrom(...FAULTS), target: fc.nat(), at: fc.integer({ min: 1_200, max: 2_600 }) }),
  { maxLength: 2 },
);

const systems = subsystems('a').filter(({ components }) => Object.keys(components).length <= 9);

export const faultyDesigns = fc.tuple(systems, fc.noBias(faults)).map(([system, chosen]) => {
  const text = designText([system], { seconds: 4 });
  const { nodes } = topologyOf(scenarioOf(parseDesign(text, 'a').design));
  const names = nodes.filter(({ role }) => role !== 'runbook').flatMap(({ id, component = id }) => [id, component]);
  const entries = chosen.map(
    ({ form, target, at }) => `{ ${form.replace('X', names[target % names.length] as string)}, at: ${at}ms }`,
  );
  return `${text}faults: [${entries.join(', ')}]\n`;
});
