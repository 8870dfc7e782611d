/**
 * Translates an ES module of the build into a script. V8 can save the bytecode of every function that a script has
 * called, whereas Node caches at most the top level of a module.
 *
 * It supports what the build emits: import declarations, and one list of exports whose variables are never reassigned.
 * Lines keep their numbers.
 */
import { parse } from 'es-module-lexer/minimal';

export type Exports = Readonly<Record<string, unknown>>;

/** The value of a translated script. */
export type ModuleFunction = (
  importNow: (specifier: string) => Exports,
  importLater: (specifier: string) => Promise<Exports>,
  meta: { readonly url: string },
) => Exports;

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The lexer's values of `d` for other uses than `import()`. */
const DECLARATION = -1;
const META = -2;

/** Returns the statements that replace an import declaration, given its text before the specifier. */
function bindingsOf(clause: string, specifier: string | undefined): string {
  const from = `orrery$now(${JSON.stringify(specifier)})`;
  const named = /\{.*\}/s.exec(clause)?.[0].replace(/([\w$])\s+as\s+(?=[\w$])/g, '$1:');
  const namespace = /\*\s*as\s+([\w$]+)/.exec(clause)?.[1];
  // Only Node's own modules are imported by their default export, which is the module itself.
  const byDefault = /^import\s+([\w$]+)/.exec(clause)?.[1];
  const patterns = [named, namespace, byDefault].filter((pattern) => pattern !== undefined);
  return patterns.map((pattern) => `const ${pattern.replaceAll('\n', '')}=${from};`).join('') || `${from};`;
}

/** Returns the source of a ModuleFunction. */
export function scriptOf(source: string): string {
  const [imports, exports] = parse(source);
  const edits: Edit[] = [];
  const remove = (start: number, end: number): void =>
    void edits.push({ start, end, text: source.slice(start, end).replace(/[^\n]+/g, '') });
  let bindings = '';
  for (const { d: kind, ss: start, se: end, s: specifierStart, n: specifier } of imports) {
    if (kind === DECLARATION) {
      bindings += bindingsOf(source.slice(start, specifierStart), specifier);
      remove(start, end);
    } else if (kind === META) edits.push({ start, end, text: 'orrery$meta' });
    else edits.push({ start, end: start + 'import'.length, text: 'orrery$later' });
  }
  const [first] = exports;
  // A list without local names is a re-export, which was among the declarations.
  if (first?.ln !== undefined)
    remove(source.lastIndexOf('export', source.lastIndexOf('{', first.s)), source.indexOf('}', first.s) + 1);
  let body = '';
  let copied = 0;
  for (const { start, end, text } of edits.sort((a, b) => a.start - b.start)) {
    body += source.slice(copied, start) + text;
    copied = end;
  }
  const fields = exports.map(({ n: name, ln: local = name }) => `${name}:${local}`).join();
  const head = `(function(orrery$now,orrery$later,orrery$meta){'use strict';${bindings}`;
  return `${head}${body}${source.slice(copied)}\n;return{__proto__:null,${fields}}})`;
}
