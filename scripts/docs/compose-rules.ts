/** Generates the table of guesses from the rules that the files of compose/guesses/ export. */
import { readdirSync } from 'node:fs';
import type { Rule } from '../../compose/guesses/rule.ts';

const FOLDER = new URL('../../compose/guesses/', import.meta.url);

const isRule = (value: unknown): value is Rule =>
  typeof value === 'object' && value !== null && 'name' in value && 'description' in value;

/** Returns the rules in the order of their names. */
export async function composeRules(): Promise<readonly Rule[]> {
  const modules = await Promise.all(readdirSync(FOLDER).map((name) => import(new URL(name, FOLDER).href)));
  return modules
    .flatMap((module: object) => Object.values(module).filter(isRule))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

export async function composeRulePages(): Promise<Record<string, string>> {
  const page = [
    '# Guesses about a Compose project',
    '',
    'Where the files of a project do not say how it runs, Orrery applies these rules. The output lists each one that applied, with its name in brackets.',
    '[Settings](../guides/test-a-compose-project.md#settings) replace a wrong guess.',
    '',
    '| Rule | Guess |',
    '|---|---|',
    ...(await composeRules()).map(({ name, description }) => `| \`${name}\` | ${description.replaceAll('|', '\\|')} |`),
  ];
  return { 'docs/reference/compose-guesses.md': page.join('\n') };
}
