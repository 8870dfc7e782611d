/** The classic system designs that come with Orrery. Commands take them by name. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { headerOf } from '../../reports/workbench/design-header.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import type { ListedScenario } from './scenario-list.ts';

export const CLASSICS = 'examples/classics';

const files = (): readonly string[] =>
  readdirSync(inPackage(CLASSICS))
    .sort()
    .map((file) => join(inPackage(CLASSICS), file));

export const classicFile = (name: string): string | undefined =>
  files().find((file) => basename(file, '.yaml') === name);

/** Reads their headers, because loading the parser would double the time of `list`. */
export const listedClassics = (): readonly ListedScenario[] =>
  files().map((file) => {
    const text = readFileSync(file, 'utf8');
    const name = basename(file, '.yaml');
    const { title, fix } = headerOf(text);
    const [, lesson, question = ''] = /^# (.*)\r?\nquestion: (.*)/m.exec(text) ?? [];
    const flags = Object.entries(fix).map(([param, value]) => `-p ${param}=${value}`);
    const explanation = `${lesson} Fix it with \`${flags.join(' ')}\`, or edit it with \`orrery open ${name}\`.`;
    return {
      name,
      title,
      question,
      explanation,
      fixedBy: [],
      fixes: [],
      tags: ['system design'],
      seed: name,
      params: [],
      hasMore: true,
    };
  });
