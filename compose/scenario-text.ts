/** Writes the scenario of a Compose project. All text from the project is escaped. */
import { printable } from '../reports/base/markup.ts';
import type { Entry, ScenarioPlan } from './model.ts';

const WIDTH = 120;

const stringText = (text: string): string =>
  `'${JSON.stringify(text)
    .slice(1, -1)
    .replaceAll(/\\.|'/g, (part) => (part === '\\"' ? '"' : part === "'" ? "\\'" : part))
    .replaceAll(
      /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
    )}'`;

const keyText = (key: string): string =>
  key === '__proto__' ? `['${key}']` : /^[A-Za-z_$][\w$]*$/.test(key) ? key : stringText(key);

/** Returns a value on one line if that fits after `used` columns. */
function valueText(value: unknown, indent: string, used: number): string {
  if (typeof value !== 'object' || value === null) return typeof value === 'string' ? stringText(value) : String(value);
  const inner = `${indent}  `;
  const items = Array.isArray(value)
    ? value.map((item) => valueText(item, inner, inner.length))
    : Object.entries(value).flatMap(([key, item]) =>
        item === undefined ? [] : `${keyText(key)}: ${valueText(item, inner, inner.length + key.length + 2)}`,
      );
  const [open, close, space] = Array.isArray(value) ? ['[', ']', ''] : ['{', '}', items.length > 0 ? ' ' : ''];
  const line = `${open}${space}${items.join(', ')}${space}${close}`;
  if (used + line.length + 2 <= WIDTH && !line.includes('\n')) return line;
  return `${open}\n${items.map((item) => `${inner}${item},\n`).join('')}${indent}${close}`;
}

function entryText({ name, factory, options }: Entry, indent: string): string {
  const start = `${indent}${keyText(name)}: ${factory === undefined ? '' : `${factory}(`}`;
  const value = valueText(options, indent, start.length);
  return factory === undefined ? `${start}${value},` : `${start}${value === '{}' ? '' : value}),`;
}

/** Returns a note as one line without control characters. */
export const noteText = (note: string): string => printable(note.replaceAll(/\s+/g, ' ').replace(/^(.{500}).+/, '$1…'));

function buildText({ entries, names, setup, defaultChecks, options: more }: ScenarioPlan): string {
  const settings = {
    ...more,
    defaultChecks,
    ...(Object.keys(names).length > 0 && { names }),
    ...(setup.length > 0 && { setup: setup.map((step) => step.options) }),
  };
  const lines = entries.map((one) => entryText(one, ' '.repeat(8)));
  const options = valueText(settings, ' '.repeat(6), 6);
  return ['    machines(', '      world,', '      {', ...lines, '      },', `      ${options},`, '    ),'].join('\n');
}

export const unsupportedText = ({ unsupported }: ScenarioPlan): string =>
  noteText(`Unsupported: ${unsupported.join(', ')}. A run without its database would not test the application.`);

/** The routes first succeed without faults, and the checks need time after them. */
const QUIET = { quietBefore: '10s', quietAfter: '30s' };
/** The profiles of zones, releases and clocks alone have little effect on a Compose project. */
const PROFILES = ['crashes', 'pauses', 'incidents', 'partitions', 'network', 'disks', 'load', 'mixed', 'shutdowns'];

export function scenarioText(plan: ScenarioPlan): string {
  const { name, seconds, checks, entries, jobs, notes } = plan;
  const imports = [...new Set(['machines', ...entries.flatMap(({ factory }) => factory ?? [])])].sort();
  const database = entries.find(({ factory }) => factory === 'postgres')?.name;
  return [
    '// Written by `orrery init --from`. Edit it: send the requests of your users, and check your own guarantees.',
    ...(notes.length > 0 ? ['//', '// Left out or guessed:', ...notes.map((note) => `// - ${noteText(note)}`)] : []),
    "import { defineScenario, holds, s } from 'orrery';",
    `import { ${imports.join(', ')} } from 'orrery/programs';`,
    '',
    ...(plan.unsupported.length === 0
      ? []
      : [
          '// Remove this if the application works without that database.',
          `throw new Error(${stringText(unsupportedText(plan))});`,
          '',
        ]),
    'export default defineScenario({',
    `  name: ${stringText(name)},`,
    "  question: 'Do the services survive faults?',",
    `  duration: s(${seconds}),`,
    '  recovery: false,',
    '  build: ({ world }) =>',
    buildText(plan),
    `  checks: (${database === undefined ? '' : 'placed'}) => [`,
    ...checks.map(
      ({ service, title, sql }) =>
        `    placed[${stringText(service)}].noRows(${stringText(title)}, ${stringText(sql)}),`,
    ),
    ...(database === undefined || checks.length > 0
      ? []
      : [
          `    // placed[${stringText(database)}].noRows('no total is negative', 'select * from orders where total < 0'),`,
        ]),
    '  ],',
    '  expect: holds(),',
    `  nemesis: ${valueText({ profiles: PROFILES, limits: { ...QUIET, spare: jobs.length > 0 ? jobs : undefined } }, '  ', 11)},`,
    '});',
    '',
  ].join('\n');
}
