/** A new component type is one file in design/components and one line in its registry. */
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { build } from 'esbuild';
import type { run } from '../../sim/index.ts';
import type * as designEntry from '../../design/index.ts';
import { CHECK_TYPES, supportsCheck } from '../../design/language/check-types.ts';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import { yamlPages } from '../../scripts/docs/yaml.ts';

const FOLDER = 'design/components';

test('each type has one file, named after it, and one line in the registry', () => {
  const files = COMPONENT_TYPES.map(({ name }) => `${name.replaceAll(' ', '-')}.ts`).toSorted();
  const registered = [...readFileSync(`${FOLDER}/index.ts`, 'utf8').matchAll(/^export \{ \w+ \} from '\.\/(.+)';$/gm)];
  expect(registered.map(([, file]) => file).toSorted()).toEqual(files);
  expect(readdirSync(FOLDER).toSorted()).toEqual([...files, 'index.ts'].toSorted());
});

/** The strings that equal the name of a type but mean something else, by file or folder. */
const HOMONYMS: Readonly<Record<string, readonly string[]>> = {
  // The kinds of `BacklogSource`, and fields of `Account`, `Handover` and the options of checks.
  ledger: ['queue', 'webhooks', 'endpoint', 'reactor', 'processor', 'database'],
  'build/ledger.ts': ['queue'],
  'checks/ledger-check.ts': ['queue'],
  'checks/delivery-checks.ts': ['queue', 'clients'],
  // A call option, and the transport of links.
  'framework/calls.ts': ['cache'],
  'framework/backend-choice.ts': ['endpoint'],
  'framework/replica-checks.ts': ['store'],
  'observation/state-readers.ts': ['log'],
  'framework/call-fields.ts': ['endpoint'],
  'framework/request-fields.ts': ['endpoint'],
  'parser/components.ts': ['endpoint'],
  'build/nodes.ts': ['stream'],
  // The names of checks, and a form of fault target.
  'language/check-types.ts': ['payments', 'windows'],
  'language/fault-target.ts': ['clients'],
  'language/fault-types.ts': ['clients'],
  'build/faults.ts': ['clients'],
  'audits/wrong-results.ts': ['windows'],
  'validation/consistency.ts': ['clients'],
};

test('no other file names a type, except the importer and the remedies, which write YAML', () => {
  const names = COMPONENT_TYPES.flatMap(({ name, key }) => [name, key]);
  const found = readdirSync('design', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !/^(components|import|remedies)/.test(file))
    .flatMap((file) => {
      const text = readFileSync(`design/${file}`, 'utf8');
      return names
        .filter((name) => text.includes(`'${name}'`) && !(HOMONYMS[file] ?? HOMONYMS[dirname(file)])?.includes(name))
        .map((name) => `${file}: ${name}`);
    });
  expect(found).toEqual([]);
});

test('types refer only to types that exist', () => {
  const references = COMPONENT_TYPES.flatMap(({ fields, calls }) => [
    ...fields.flatMap(({ refersTo }) => refersTo ?? []),
    ...(calls?.only ?? []),
  ]);
  expect(COMPONENT_TYPES.map(({ name }) => name)).toEqual(expect.arrayContaining(references));
});

test('every check is supported by some type', () => {
  expect(CHECK_TYPES.filter(({ key }) => !COMPONENT_TYPES.some((type) => supportsCheck(type, key)))).toEqual([]);
});

/** Bundles the language with one more line in the registry. */
async function withPrinter() {
  const { outputFiles } = await build({
    stdin: {
      contents:
        "export * from './design/index.ts'; export { run } from './sim/index.ts'; export * from './scripts/docs/yaml.ts';",
      resolveDir: resolve('.'),
    },
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    logLevel: 'silent',
    plugins: [
      {
        name: 'one more line',
        setup: (bundler) =>
          bundler.onLoad({ filter: /design[\\/]components[\\/]index\.ts$/ }, ({ path }) => ({
            contents: `${readFileSync(path, 'utf8')}export { PRINTER } from '../../test/design/printer-component.ts';`,
          })),
      },
    ],
  });
  const module = { exports: {} };
  new Function('module', 'require', outputFiles[0]!.text)(module, createRequire(resolve('package.json')));
  return module.exports as typeof designEntry & { run: typeof run; yamlPages: typeof yamlPages };
}

test('one file and one line add a type that is parsed, validated, run, checked, converted and documented @slow', async () => {
  const language = await withPrinter();
  const source = `question: Is each letter printed once?
duration: 4s
components:
  users: { type: clients, rate: 10/s, until: 2s, calls: jobs }
  jobs: { type: queue }
  crew: { type: workers, queue: jobs, calls: office }
  office: { type: plotter, print time: 3ms }
checks: { effects: exactly once }
`;
  const { design, problems } = language.parseDesign(source, 'letters');
  expect(problems).toEqual([]);
  const result = language.run(language.scenarioOf(design), { seed: '1', params: { 'office.print-time': '5ms' } });
  expect(result.verdicts).toMatchObject([{ check: 'effects', status: 'held' }]);
  expect(language.parseDesign(source.replace('3ms', '3ms, calls: jobs'), 'x').problems).toMatchObject([
    { path: 'components.office.calls' },
  ]);
  expect(language.designToTypeScript(design)).toContain("courier({ serviceTime: '3ms' })");
  expect(JSON.stringify(language.designSchema())).toContain('"print time"');
  expect(language.yamlPages()['docs/reference/yaml.md']).toContain('### `printer`');
  expect(yamlPages()['docs/reference/yaml.md']).not.toContain('printer');
}, 60_000);
