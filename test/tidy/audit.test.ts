/** The audit of shipped packages, with reports in npm's format. No test asks the registry. */
import { spawnSync } from 'node:child_process';
import { expect, test } from '@jest/globals';

const ADVISORY = { name: 'some', range: '*', severity: 'low', title: 'A flaw', url: 'https://example.com/1' };

const reportOn = (folder, via = [ADVISORY]) =>
  JSON.stringify({ auditReportVersion: 2, vulnerabilities: { some: { nodes: [`node_modules/${folder}`], via } } });

test.each([
  ['a package in the engine', 1, reportOn('immer')],
  ['a package in the workbench', 1, reportOn('@codemirror/view')],
  ['a runtime dependency', 1, reportOn('esbuild')],
  ['a development tool', 0, reportOn('jest')],
  ["a tool's own version of a bundled package", 0, reportOn('jest/node_modules/yargs')],
  ['a dependency that the bundle leaves out', 0, reportOn('yargs', ['string-width'])],
  ['an error of the registry', 2, '{ "message": "503 Service Unavailable" }'],
  ['empty input', 2, ''],
])('for %s, the audit exits with %i', (_, code, input) => {
  const { status, stdout } = spawnSync(process.execPath, ['scripts/audit.mjs'], { input, encoding: 'utf8' });
  expect(status).toBe(code);
  expect(stdout.includes(ADVISORY.url)).toBe(code === 1);
});
