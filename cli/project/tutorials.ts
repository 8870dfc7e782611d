/**
 * The tutorials that `orrery init --template` offers. Their files are read from the manual and the examples in the package,
 * so a template cannot differ from its tutorial.
 */
import { readFileSync } from 'node:fs';
import { inPackage } from '../../harness/host/package-paths.ts';
import type { TEMPLATES } from '../args/init-options.ts';

export type Template = (typeof TEMPLATES)[number];

export interface Tutorial {
  /** The answer to "What do you have?". */
  readonly answer: string;
  /** The path of the page in the package. */
  readonly page: string;
  /** The arguments of the `orrery` command that finds the failure. */
  readonly command: string;
  readonly failure: string;
}

export const TUTORIALS: Readonly<Record<Template, Tutorial>> = {
  class: {
    answer: 'A class',
    page: 'docs/tutorials/async-class.md',
    command: 'search cache.orrery.ts --seed 4 --bail --jobs 1',
    failure: 'a stale read in a cache',
  },
  'client-server': {
    answer: 'A client and a server',
    page: 'docs/tutorials/offline-outbox.md',
    command: 'search notes.orrery.ts --seed 1 --bail --jobs 1',
    failure: 'a lost write in an offline outbox',
  },
  protocol: {
    answer: 'A protocol',
    page: 'docs/tutorials/protocol.md',
    command: 'search election.orrery.ts --seed 1 --profile crashes --schedules 100 --bail --jobs 1',
    failure: 'two leaders in one election',
  },
  design: {
    answer: 'A design',
    page: 'docs/tutorials/design.md',
    command: 'run shop.orrery.yaml --reporter list --reporter html',
    failure: 'an outage that retries sustain',
  },
  compose: {
    answer: 'A Compose project',
    page: 'docs/tutorials/compose.md',
    command: 'search compose.yaml --seed 1 --bail',
    failure: 'a lost update in an API',
  },
};

export type File = readonly [path: string, text: string];

export interface TutorialFiles {
  /** The code or the design, with its bug. The paths are file names. */
  readonly sources: readonly File[];
  /** The test for `node --test`. A design and a Compose project have none. */
  readonly test?: File | undefined;
}

const EXAMPLE = /<!-- example: (\S+) -->\n```\w+\n([^]*?)```/g;
const POLLS_FILES = ['api.js', 'schema.sql', 'openapi.yaml', 'compose.yaml', 'Dockerfile'];
export const POLLS_PACKAGES = ['express', 'pg'];

/** A checkout on Windows may have CRLF line endings. */
const read = (path: string): string => readFileSync(inPackage(path), 'utf8').replaceAll('\r\n', '\n');

const isTest = ([name]: File): boolean => name.includes('.test.');

export function tutorialFiles(template: Template): TutorialFiles {
  if (template === 'compose') return { sources: POLLS_FILES.map((name) => [name, read(`examples/polls/${name}`)]) };
  const blocks = [...read(TUTORIALS[template].page).matchAll(EXAMPLE)];
  const files = blocks.map(([, name = '', text = '']): File => [name, text]);
  return { sources: files.filter((file) => !isTest(file)), test: files.find(isTest) };
}
