/**
 * Takes the pictures of the manual, by running its example and opening the results in Chromium:
 * `npm run docs:screenshots [-- NAME...]`. It needs pngquant.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { launchBrowser } from '../../test/support/chromium.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-screenshots-'));

/** Runs a command that writes to the folder `out`, and returns the first HTML file there whose name matches. */
function htmlFrom(command: string, out: string, name: RegExp): string {
  const output = command.startsWith('playground') ? [] : ['--out', out];
  const args = [resolve('dist/cli/orrery.js'), ...command.split(' '), ...output];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
  // A search exits with 1 when it finds a violation.
  if (status !== 0 && status !== 1) throw new Error(`orrery ${command} failed: ${stderr}`);
  const file = readdirSync(join(folder, out))
    .sort((a, b) => a.length - b.length)
    .find((one) => name.test(one));
  if (file === undefined) throw new Error(`orrery ${command} wrote no file that matches ${name}`);
  return join(folder, out, file);
}

/** For each guide, the edit that turns its design into two variants: the failure and the fix. */
const FIXES: Readonly<Record<string, readonly [string, string]>> = {
  'load-balancers': ['policy: round robin', 'policy: round robin | least connections'],
  caches: ['ttl: 2s', 'ttl: 2s, single flight: no | yes'],
  queues: ['inbox: no', 'inbox: no | yes'],
  'rate-limiters': ['instances: 3', 'instances: 3, counters: local | shared'],
};
const TOP_OF_RESULTS = { x: 404, y: 40, width: 952, height: 376 };

function comparisonOf(guide: string): string {
  const text = readFileSync(`docs/guides/${guide}.md`, 'utf8');
  const [, file = '', design = ''] = /<!-- example: (\S+) -->\n```yaml\n([\s\S]*?)```/.exec(text) ?? [];
  const [from = '', to = ''] = FIXES[guide] ?? [];
  writeFileSync(join(folder, file), design.replace(from, to));
  return htmlFrom(`open ${file}`, guide, /\.html$/);
}

const browser = await launchBrowser();
try {
  if (browser === undefined) throw new Error('Chromium was not found. Install it, or set CHROMIUM to its path.');
  const [, scenario = ''] = /```ts\n([\s\S]*?)```/.exec(readFileSync('docs/tutorials/protocol.md', 'utf8')) ?? [];
  writeFileSync(join(folder, 'election.orrery.ts'), scenario);
  const pictures: Record<string, () => string> = {
    report: () => htmlFrom('search election.orrery.ts --seed 1 --profile crashes --bail', 'search', /_\d+\.html$/),
    workbench: () => htmlFrom(`open ${resolve('examples/designs/bookshop.yaml')}`, 'open', /\.html$/),
    playground: () => htmlFrom('playground site --no-scenarios', 'site', /^index\.html$/),
    gallery: () => htmlFrom('run --bundled --reporter html --pages quick', 'run', /^index\.html$/),
    'failure-report': () =>
      htmlFrom(
        'run double-charge double-charge-idempotency-keys --reporter html',
        'orrery-report',
        /^double-charge.*\.html$/,
      ),
    ...Object.fromEntries(Object.keys(FIXES).map((guide) => [guide, () => comparisonOf(guide)])),
  };
  const wanted = process.argv.slice(2);
  for (const [name, write] of Object.entries(pictures)) {
    if (wanted.length > 0 && !wanted.includes(name)) continue;
    const page = await browser.newPage({
      viewport: name === 'workbench' ? { width: 1440, height: 900 } : { width: 1366, height: 768 },
      colorScheme: 'light',
    });
    await page.goto(pathToFileURL(write()).href);
    // The report and the workbench run the simulation after they have loaded.
    await page.waitForTimeout(8000);
    await page.getByRole('button', { name: 'Stop the run' }).waitFor({ state: 'hidden', timeout: 300_000 });
    // The manual ships in the package, and a palette makes a picture a third of its size.
    const picture = execFileSync('pngquant', ['--nofs', '-'], {
      input: await page.screenshot(name in FIXES ? { clip: TOP_OF_RESULTS } : {}),
    });
    writeFileSync(`docs/images/${name}.png`, picture);
  }
} finally {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
}
