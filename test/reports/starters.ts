/** Runs the command of a starter in a folder that has its files. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { tutorialFiles, TUTORIALS, type Template } from '../../cli/project/tutorials.ts';
import { runOrrery } from '../support/command.ts';

/** Returns the URL of the one report of a run in a folder. */
export function reportIn(folder: string): string {
  const name = readdirSync(folder).find((file) => /(?<!^index|\.search)\.html$/.test(file));
  return pathToFileURL(join(folder, name)).href;
}

export function runStarter(template: Template, project: (files: Record<string, string>) => string, ...args: string[]) {
  const files = Object.fromEntries(tutorialFiles(template).sources);
  const cwd = project({ 'package.json': '{ "type": "module" }', ...files });
  const { stdout } = runOrrery([...TUTORIALS[template].command.split(' '), ...args], { cwd });
  const lineOf = (file: string, code: string): number =>
    files[file].split('\n').findIndex((one) => one.includes(code)) + 1;
  return { cwd, stdout, lineOf, url: reportIn(join(cwd, 'orrery-report')) };
}
