/** A TypeDoc plugin that hides the names of sim/internal.ts, which the entry points keep for compatibility. */
import { readFileSync } from 'node:fs';
import { Converter } from 'typedoc';

const ENGINE_MODULE = /^orrery(\/(faults|check|search|experiment))?$/;

/** @param {import('typedoc').Application} application */
export function load({ converter }) {
  const source = readFileSync(new URL('../../sim/internal.ts', import.meta.url), 'utf8');
  const internal = new Set(source.match(/\w+(?=,| \})(?=[\w\s,]*\} from)/g));
  converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    const exported = project.children.flatMap(({ name, children }) => (ENGINE_MODULE.test(name) ? children : []));
    for (const reflection of exported) if (internal.has(reflection.name)) project.removeReflection(reflection);
  });
}
