/** Verdicts, exit codes and warnings must not depend on the wording of messages. A second engine has every message reworded. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { run } from '../../../sim/index.ts';
import { parseModule } from '../../tidy/module.ts';
import { nameOf, walk } from '../../tidy/syntax.ts';
import { generateDesigns, textOf } from '../comparisons/designs.ts';
import { scenarioFrom } from '../../support/run-design.ts';
import { outcomeOfDesign } from './wording-probe.ts';

const WRITES_MESSAGES =
  /[\\/](sim.(check|run)|sim.base.(warning|undecided)|design.(audits|build|checks|ledger)|reports.summary).*\.ts$/;
/** Replaces Latin letters by Cyrillic ones. */
const REWORD = `const $reword = (text) => text?.replace?.(/[a-z]/g, (one) => String.fromCharCode(one.charCodeAt(0) + 975)) ?? text;`;

/** Rewords the value of each property `message` and `sentence`, before any other code can read it. */
function reworded({ path }) {
  let text = readFileSync(path, 'utf8');
  const insertions = [];
  walk(parseModule(path, text).program, ({ type, key, value, shorthand }, parent) => {
    if (
      type !== 'ObjectProperty' ||
      parent.type !== 'ObjectExpression' ||
      !['message', 'sentence'].includes(nameOf(key))
    )
      return;
    insertions.push([value.start, `${shorthand ? `${nameOf(key)}: ` : ''}$reword(`], [value.end, ')']);
  });
  for (const [at, code] of insertions.sort(([a], [b]) => b - a)) text = text.slice(0, at) + code + text.slice(at);
  return { contents: REWORD + text, loader: 'ts' };
}

async function rewordedEngine() {
  const { outputFiles } = await build({
    entryPoints: ['test/design/verdicts/wording-probe.ts'],
    bundle: true,
    format: 'esm',
    write: false,
    plugins: [{ name: 'reword', setup: ({ onLoad }) => onLoad({ filter: WRITES_MESSAGES }, reworded) }],
  });
  return import(`data:text/javascript,${encodeURIComponent(`${outputFiles[0].text}//# sourceURL=reworded.js`)}`);
}

const designOf = (components, rest) => `
question: Does the wording matter?
duration: 12s
components:
  users: { type: clients, rate: 36/s, reads: 0%, calls: { front: { timeout: 8s } } }
  ${components.join('\n  ')}
${rest}`;

const AVAILABLE = 'checks: { availability: 95% }';
const DESIGNS = [
  designOf(['front: { type: server, service time: 40ms }'], 'checks: { p99: 7s }'),
  designOf(['front: { type: server, service time: 40ms }'], 'checks: { p99: 50ms }'),
  designOf(['front: { type: queue }'], AVAILABLE),
  designOf(
    [
      'front: { type: server, calls: [bank, seats] }',
      'bank: { type: payment service }',
      'seats: { type: server, error rate: 3% }',
    ],
    AVAILABLE,
  ),
  designOf(
    ['front: { type: queue }', 'w: { type: workers, queue: front, latency: 80ms }'],
    'checks: { messages: never lost }',
  ),
  designOf(
    [
      'front: { type: server, instances: 3 }',
      'v2: { type: release, target: front, at: 3s, startup time: 15s, max surge: 1, max unavailable: 0, error rate: 100% }',
    ],
    AVAILABLE,
  ),
  designOf(
    ['front: { type: server, calls: { ads: { optional: yes, timeout: 50ms } } }', 'ads: { type: server }'],
    `faults: [{ crash: ads, at: 2s }]\n${AVAILABLE}`,
  ),
];

test('an engine with other messages gives the same verdicts, warnings, findings and exit codes @slow', async () => {
  const other = await rewordedEngine();
  const seen = new Set();
  for (const design of [...DESIGNS, ...generateDesigns(3, 1).map((one) => textOf(one))]) {
    const { messages, ...fields } = outcomeOfDesign(design);
    const { messages: otherMessages, ...otherFields } = other.outcomeOfDesign(design);
    expect(otherFields).toEqual(fields);
    expect(otherMessages.filter((text) => /[a-z]/.test(text) || messages.includes(text))).toEqual([]);
    for (const code of [
      fields.exitCode,
      ...fields.verdicts.map(({ reason }) => reason),
      ...fields.warnings.map((one) => one.code),
    ])
      seen.add(code);
  }
  expect([...seen]).toEqual(
    expect.arrayContaining([
      0,
      1,
      3,
      'worsening',
      'unfinished-release',
      'backlog-at-risk',
      'half-done-work',
      'stuck-work',
    ]),
  );
}, 240_000);

test('a scenario and its audits can add warnings as strings', () => {
  const scenario = scenarioFrom(DESIGNS[2]);
  const extended = (audit) => ({
    begin(view) {
      const finish = audit.begin(view);
      return (...given) => {
        const findings = finish(...given);
        return { ...findings, warnings: [...findings.warnings, 'audited'] };
      };
    },
  });
  const { diagnostics } = run({ ...scenario, warnings: () => ['mine'], audits: ({ ledger }) => [extended(ledger)] });
  expect(diagnostics.map(({ code }) => code)).toEqual(['custom', 'custom']);
});

test('warnings with the same message keep their own codes and subjects', () => {
  const given = ['a', 'b'].map((name) => ({ code: `code-${name}`, subject: name, message: 'same' }));
  const scenario = { ...scenarioFrom(DESIGNS[2]), warnings: () => given };
  expect(run(scenario).diagnostics.slice(0, 2)).toEqual(given);
});
