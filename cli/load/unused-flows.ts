/**
 * Finds statements that call a generator function and drop its result, such as `save(ctx);` without `yield*`. No code of
 * the generator runs, so only the source can show this mistake.
 *
 * It reads esbuild's output, in which each statement starts a line and no name shadows a top-level one.
 */
import { SourceMap, type SourceMapping } from 'node:module';
import { posix } from 'node:path';
import { actorWarning, type ActorWarning } from '../../sim/world/guards/actor-warning.ts';

const GENERATOR = /^(?:function\* ([\w$]+)\(|var ([\w$]+) = function\*)/gm;
const CALL = /^( +(?:(?:\} )?else )?(?:(?:if|for|while) \(.*\) )?)([\w$]+|ctx\.retry)\(/;

export function unusedFlows(bundle: string): ActorWarning[] {
  const generators = new Set(['ctx.retry', ...Array.from(bundle.matchAll(GENERATOR), (match) => match[1] ?? match[2])]);
  const lines = bundle.split('\n');
  return lines.flatMap((text, line) => {
    const [, before = '', name = ''] = CALL.exec(text) ?? [];
    if (!generators.has(name) || !isStatement(lines.slice(line).join('\n').slice(before.length))) return [];
    const source = sourceAt(bundle, line, before.length + name.length + 1);
    const advice = `the flow ${name}() is called without yield*, so it never runs: write yield* before it, or use ctx.spawn`;
    return source === undefined ? [] : actorWarning('missing-yield', name, source, advice);
  });
}

/** Returns whether a semicolon follows the call with which `code` starts. */
function isStatement(code: string): boolean {
  let depth = 0;
  for (const { 0: token, index } of code.matchAll(/(["'`])(?:\\.|(?!\1)[^\\])*\1|[()]/g)) {
    if (token === '(') depth++;
    else if (token === ')' && --depth === 0) return code[index + 1] === ';';
  }
  return false;
}

/** Returns undefined for code in a package, and for text inside a string, whose lines are mapped only at their start. */
function sourceAt(bundle: string, line: number, column: number): string | undefined {
  const [, encoded] = /\/\/# sourceMappingURL=data:.*?,(.*)\n?$/.exec(bundle) ?? [];
  if (encoded === undefined) return undefined;
  const map = new SourceMap(JSON.parse(Buffer.from(encoded, 'base64').toString()));
  const entry = map.findEntry(line, column) as SourceMapping;
  if (entry.generatedLine !== line || entry.generatedColumn === 0 || entry.originalSource.includes('node_modules/'))
    return undefined;
  return `${posix.basename(entry.originalSource)}:${entry.originalLine + 1}`;
}
