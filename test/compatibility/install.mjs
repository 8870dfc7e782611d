/** Installs the packages of the compatibility tests, unless the installed versions are those of the lock file. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const packagesIn = (name) => (existsSync(pathOf(name)) ? JSON.parse(readFileSync(pathOf(name), 'utf8')).packages : {});

export default function install() {
  const installed = packagesIn('node_modules/.package-lock.json');
  const isCurrent = Object.entries(packagesIn('package-lock.json')).every(
    ([path, { version, optional }]) => path === '' || (installed[path]?.version ?? (optional && version)) === version,
  );
  if (!isCurrent) execFileSync('npm', ['ci', '--ignore-scripts'], { cwd: pathOf('.'), stdio: ['ignore', 2, 2] });
}
