/**
 * `npm run site` builds the manual, the playground and the TypeDoc reference into site/, and fails for a broken link.
 * SITE_BASE is the path under which the site will be served.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { brokenLinks } from './links.ts';
import { copyPages } from './pages.ts';

const OUT = 'site';
const TOOLS = 'scripts/site/node_modules';
const base = `/${process.env['SITE_BASE'] ?? ''}/`.replace(/\/+/g, '/');

function runNode(...args: string[]): void {
  execFileSync(process.execPath, args, { stdio: 'inherit' });
}

await copyPages();
runNode(`${TOOLS}/vitepress/bin/vitepress.js`, 'build', 'scripts/site', '--base', base);
const pages = readdirSync(OUT, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.html'));
runNode('dist/cli/orrery.js', 'playground', `${OUT}/playground`, '--no-scenarios');
runNode(`${TOOLS}/typedoc/bin/typedoc`, '--options', 'scripts/site/typedoc.json', '--titleLink', base);

const broken = brokenLinks(OUT, pages, base);
for (const link of broken) console.error(`broken link in ${link}`);
if (broken.length > 0) process.exitCode = 1;
else console.log(`Built ${pages.length} pages. To read them, run: npm start --prefix scripts/site`);
