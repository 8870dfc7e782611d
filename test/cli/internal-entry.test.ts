/** A scenario that imports Orrery's source files still gets one engine. */
import { build } from 'esbuild';
import { expect, test } from '@jest/globals';
import { entryPointPlugin } from '../../cli/load/entry-points.ts';

const bundle = (path) =>
  build({
    stdin: { contents: `export * from '${path}';`, resolveDir: process.cwd() },
    bundle: true,
    write: false,
    format: 'esm',
    logLevel: 'silent',
    plugins: [entryPointPlugin],
  });

test.each([
  ['orrery', 'sim/index'],
  ['./sim/internal.ts', 'sim/internal'],
  ['./entries/programs.ts', 'programs/index'],
])('%s resolves to the built %s', async (path, module) => {
  const { outputFiles } = await bundle(path);
  expect(outputFiles[0].text).toContain(`/dist/${module}.js"`);
});

test('the internal entry point has no subpath', async () => {
  await expect(bundle('orrery/internal')).rejects.toThrow('cannot resolve');
});
