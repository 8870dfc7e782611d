/** Writes the scenario of a Compose project. All text from the project is escaped. */
import { printable } from '../explain/base/printable.ts';
import { EnvReferences, stringText } from './env/env-references.ts';
import type { Entry, ScenarioPlan } from './base/model.ts';

const WIDTH = 120;

const keyText = (key: string): string =>
  key === '__proto__' ? `['${key}']` : /^[A-Za-z_$][\w$]*$/.test(key) ? key : stringText(key);

/** Writes a string that is the value of `key`. */
type Strings = (text: string, key: string) => string;

/** Returns a value on one line if that fits after `used` columns. */
function valueText(value: unknown, indent: string, used: number, strings: Strings = stringText, name = ''): string {
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' ? strings(value, name) : String(value);
  const inner = `${indent}  `;
  const items = Array.isArray(value)
    ? value.map((item) => valueText(item, inner, inner.length, strings, name))
    : Object.entries(value).flatMap(([key, item]) =>
        item === undefined
          ? []
          : `${keyText(key)}: ${valueText(item, inner, inner.length + key.length + 2, strings, key)}`,
      );
  const [open, close, space] = Array.isArray(value) ? ['[', ']', ''] : ['{', '}', items.length > 0 ? ' ' : ''];
  const line = `${open}${space}${items.join(', ')}${space}${close}`;
  if (used + line.length + 2 <= WIDTH && !line.includes('\n')) return line;
  return `${open}\n${items.map((item) => `${inner}${item},\n`).join('')}${indent}${close}`;
}

function entryText({ name, factory, options }: Entry, indent: string, strings: Strings): string {
  const start = `${indent}${keyText(name)}: ${factory === undefined ? '' : `${factory}(`}`;
  const value = valueText(options, indent, start.length, strings);
  return factory === undefined ? `${start}${value},` : `${start}${value === '{}' ? '' : value}),`;
}

/** Returns a note as one line without control characters. */
export const noteText = (note: string): string => printable(note.replaceAll(/\s+/g, ' ').replace(/^(.{500}).+/, '$1…'));

function buildText(
  { entries, names, setup, defaultChecks, options: more }: ScenarioPlan,
  references: EnvReferences,
): string {
  const settings = {
    ...more,
    defaultChecks,
    ...(Object.keys(names).length > 0 && { names }),
    ...(setup.length > 0 && { setup: setup.map((step) => step.options) }),
  };
  const strings: Strings = (text, key) => references.codeOf(text, key);
  const lines = entries.map((one) => entryText(one, ' '.repeat(8), strings));
  const options = valueText(settings, ' '.repeat(6), 6, strings);
  const call = ['machines(', '      world,', '      {', ...lines, '      },', `      ${options},`, '    )'].join('\n');
  const { statements } = references;
  if (statements.length === 0) return `  build: ({ world }) =>\n    ${call},`;
  return ['  build: ({ world }) => {', ...statements.map((one) => `    ${one}`), `    return ${call};`, '  },'].join(
    '\n',
  );
}

export const unsupportedText = ({ unsupported }: ScenarioPlan): string =>
  noteText(`Unsupported: ${unsupported.join(', ')}. A run without its database would not test the application.`);

/** The routes first succeed without faults, and the checks need time after them. */
const QUIET = { quietBefore: '10s', quietAfter: '30s' };
/** The profiles of zones, releases and clocks alone have little effect on a Compose project. */
const PROFILES = ['crashes', 'pauses', 'incidents', 'partitions', 'network', 'disks', 'load', 'mixed', 'shutdowns'];

/** `folder` is that of the scenario file. */
export function scenarioText(plan: ScenarioPlan, folder = '.'): string {
  const { name, seconds, checks, entries, jobs, notes } = plan;
  const references = new EnvReferences(plan.envFiles, folder);
  const build = buildText(plan, references);
  const own = references.statements.length === 0 ? ['machines'] : ['envFile', 'machines'];
  const imports = [...new Set([...own, ...entries.flatMap(({ factory }) => factory ?? [])])].sort();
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
    build,
    `  checks: (${database === undefined ? '' : 'placed'}) => [`,
    ...checks.map(
      ({ service, database: own, title, sql }) =>
        `    placed[${stringText(service)}]${own === undefined ? '' : `.database(${stringText(own)})`}.noRows(${stringText(title)}, ${stringText(sql)}),`,
    ),
    ...(database === undefined || checks.length > 0
      ? []
      : [
          `    // placed[${stringText(database)}].noRows('no total is negative', 'select * from orders where total < 0'),`,
        ]),
    '  ],',
    ...(plan.intended === undefined ? [] : [`  intended: ${valueText(plan.intended, '  ', 12)},`]),
    '  expect: holds(),',
    `  nemesis: ${valueText({ profiles: PROFILES, limits: { ...QUIET, spare: jobs.length > 0 ? jobs : undefined } }, '  ', 11)},`,
    '});',
    '',
  ].join('\n');
}
