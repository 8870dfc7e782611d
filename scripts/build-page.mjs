/**
 * Bundles what report pages carry: page.js, page.css, tables.css for pages without script, and the loaders load.js and load-seed.js from reports/page/, and engine.js, the
 * part of the simulator that every scenario needs. engine.json says which modules of sim/ that part offers to the rest, in their order,
 * with their exports; what else a scenario needs is bundled when its page is written (cli/html/engine.ts), with the packages that
 * models import, yaml.js and valibot.js, since an installed package comes without them. workbench.js, its style and its engine, which reads
 * designs as well, are the page that `orrery open` writes.
 * Usage: node scripts/build-page.mjs folder
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { native } from './native-stdlib.mjs';
import { ROOT } from './sources.mjs';

const shared = {
  absWorkingDir: ROOT,
  bundle: true,
  minify: true,
  // Neutral: whatever reaches for a Node API fails to build.
  platform: 'neutral',
  mainFields: ['module', 'main'],
  format: 'iife',
  target: ['es2022', 'chrome123', 'firefox120', 'safari17.5'],
  legalComments: 'none',
  logLevel: 'warning',
};

/** The engine's side of a page with these modules offered. @param {readonly string[]} modules */
async function engineWith(modules) {
  const imports = modules.map((path, i) => `import * as m${i} from './${path}';`);
  const offered = `self.orrery = { serve, modules: [${modules.map((_, i) => `m${i}`).join()}] };`;
  const { metafile, outputFiles } = await build({
    ...shared,
    stdin: {
      contents: ["import { serve } from './reports/page/engine/serve.ts';", ...imports, offered].join('\n'),
      resolveDir: ROOT,
      loader: 'ts',
    },
    write: false,
    metafile: true,
    // immer asks which build it is; nothing else reads anything of Node.
    define: { 'process.env.NODE_ENV': '"production"' },
    plugins: [native],
  });
  const [output] = Object.values(metafile.outputs);
  const used = Object.entries(output?.inputs ?? {})
    .filter(([path, { bytesInOutput }]) => path.startsWith('sim/') && path !== 'sim/index.ts' && bytesInOutput > 0)
    .map(([path]) => path)
    .sort();
  return { script: outputFiles[0]?.text.trim() ?? '', used };
}

/** Offering a module whole can bring further ones in, so until none comes. */
async function buildEngineScript(folder) {
  let modules = [];
  let { script, used } = await engineWith(modules);
  while (used.length > modules.length) {
    modules = used;
    ({ script, used } = await engineWith(modules));
  }
  const worker = {};
  new Function('self', script)(worker);
  const exported = modules.map((path, i) => [path, Object.keys(worker.orrery.modules[i])]);
  writeFileSync(join(folder, 'engine.js'), script);
  writeFileSync(join(folder, 'engine.json'), `${JSON.stringify(Object.fromEntries(exported))}\n`);
}

/** @param {string} folder */
export async function buildPage(folder) {
  mkdirSync(folder, { recursive: true });
  await Promise.all([
    buildEngineScript(folder),
    build({
      ...shared,
      entryPoints: [
        { in: 'reports/page/main.ts', out: 'page' },
        { in: 'reports/page/page.css', out: 'page' },
        { in: 'reports/page/tables.css', out: 'tables' },
        { in: 'reports/page/load.ts', out: 'load' },
        { in: 'reports/page/load-seed.ts', out: 'load-seed' },
      ],
      outdir: folder,
    }),
    build({
      ...shared,
      entryPoints: [
        { in: 'reports/workbench/main.ts', out: 'workbench' },
        { in: 'reports/workbench/workbench.css', out: 'workbench' },
        { in: 'reports/workbench/worker/main.ts', out: 'workbench-engine' },
      ],
      outdir: folder,
      define: { 'process.env.NODE_ENV': '"production"' },
      plugins: [native],
    }),
    // The packages that models import by themselves.
    build({ ...shared, format: 'esm', entryPoints: ['yaml', 'valibot'], outdir: folder }),
  ]);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildPage(process.argv[2] ?? 'dist/page');
