/** Says what each service of a Compose project became, and what keeps the project from running. */
import type { Entry, ScenarioPlan } from '../../compose/model.ts';
import { noteText } from '../../compose/scenario-text.ts';

function entryText({ factory, options }: Entry): string {
  const { instances, command, main, sql, url, hosts, openapi } = options;
  if (factory === undefined)
    return `${command ?? main ?? sql}${instances === undefined ? '' : `, ${instances} instances`}`;
  if (factory === 'httpLoad') return `httpLoad() on ${url}${typeof openapi === 'string' ? `, from ${openapi}` : ''}`;
  return factory === 'httpStub' ? `httpStub() for ${hosts}` : `${factory}()`;
}

export function mappingLines({ setup, entries, notes }: ScenarioPlan): readonly string[] {
  const width = Math.max(...[...setup, ...entries].map(({ name }) => name.length));
  const line = (entry: Entry): string => `  ${entry.name.padEnd(width)}  ${noteText(entryText(entry))}`;
  return [
    ...setup.map((step) => `${line(step)}, as a set-up step`),
    ...entries.map(line),
    ...(notes.length === 0 ? [] : ['Left out or guessed:', ...notes.map((note) => `  - ${noteText(note)}`)]),
  ];
}
