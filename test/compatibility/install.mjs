/** Installs the packages of the compatibility tests, unless the installed versions are those of the lock file. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const packagesIn = (name) => (existsSync(pathOf(name)) ? JSON.parse(readFileSync(pathOf(name), 'utf8')).packages : {});

function installIn(folder) {
  const installed = packagesIn(`${folder}/node_modules/.package-lock.json`);
  const isCurrent = Object.entries(packagesIn(`${folder}/package-lock.json`)).every(
    ([path, { version, optional }]) => path === '' || (installed[path]?.version ?? (optional && version)) === version,
  );
  if (!isCurrent) execFileSync('npm', ['ci', '--ignore-scripts'], { cwd: pathOf(folder), stdio: ['ignore', 2, 2] });
}

export default function install() {
  installIn('.');
  installIn('../../bench/real-bugs');
}
