import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { commandIn } from '../../cli/commands/registry.ts';
import { optionsOf } from '../../cli/args/known-options.ts';

const FOLDER = 'examples/fleet';

/** Extracts the `orrery` commands of a file, each to the end of its line. */
const commandsIn = (text: string): string[] =>
  text
    .replaceAll(/\\\n\s*/g, '')
    .split('\n')
    .filter((line) => !line.trim().startsWith('#'))
    .flatMap((line) => /\borrery(?:\.js,)? ((?:search|merge|worker)\b.*)/.exec(line)?.[1] ?? []);

test.each(readdirSync(FOLDER))('the example %s uses only existing options', (name) => {
  const commands = commandsIn(readFileSync(`${FOLDER}/${name}`, 'utf8'));
  expect(commands).not.toEqual([]);
  for (const line of commands) {
    const command = commandIn([/^\w+/.exec(line)?.[0] ?? '']);
    const known = optionsOf(command).map((option) => `--${option.name}`);
    expect(known).toEqual(expect.arrayContaining(line.match(/(?<= )--[a-z-]+/g) ?? []));
  }
});
