/**
 * Filters npm's audit to the packages that users receive: those that are bundled into dist/, and the runtime
 * dependencies. `npm audit --omit=dev` would miss the bundled ones, because they are development dependencies.
 *
 * Usage: npm audit --json | node scripts/audit.mjs
 * The exit code is 1 if such a package has an advisory, and 2 if the input is not an audit report.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { packageOf } from './notices.mjs';
import { ROOT } from './sources.mjs';

/** @param {string} path */
const readJson = (path) => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));

/** Returns folders instead of names, because a development tool can have its own version of a bundled package. */
function shippedFolders() {
  const { engine, page } = readJson('dist/stages.json');
  const { packages } = readJson('package-lock.json');
  const installed = Object.keys(packages).filter((folder) => !packages[folder].dev);
  return new Set([...engine.modules, ...page.modules, ...installed].flatMap((path) => packageOf(path) ?? []));
}

const report = await json(process.stdin).catch((error) => ({ message: error.message }));
if (report?.auditReportVersion !== 2) {
  console.error(`orrery: npm gave no audit report: ${report?.message ?? 'expected the output of npm audit --json'}`);
  process.exit(2);
}

const shipped = shippedFolders();
const advisories = Object.values(report.vulnerabilities)
  .filter(({ nodes }) => nodes.some((folder) => shipped.has(folder)))
  // A string in `via` names a vulnerable dependency, which has its own entry.
  .flatMap(({ via }) => via.filter((cause) => typeof cause !== 'string'));
for (const { name, range, severity, title, url } of advisories)
  console.log(`${name} ${range} (${severity}): ${title} ${url}`);
console.log(`Advisories for ${shipped.size} bundled or installed packages: ${advisories.length}`);
process.exitCode = advisories.length > 0 ? 1 : 0;
