/**
 * Recognises a line that only forwards what its caller has passed: a function, as in a promise wrapper, or a request or
 * response, as in a helper. It reads the text around the call, so its result is the same in every run.
 */
import type { SourceFrame } from '../../sim/trace/call-log.ts';

/** The number of characters before a call in which the parameters of its function are looked for. */
const MAX_DISTANCE = 2_000;
const MAX_LINES = 60;
const ID = '[A-Za-z_$][\\w$]*';
/** The parameters of a function, a method or an arrow function. */
const PARAMETERS = new RegExp(
  `(?<!\\b(?:if|for|while|switch|catch)\\s*)\\(([^()]*)\\)\\s*(?::[^(){}=;]+)?(?:=>|\\{)|\\b(${ID})\\s*=>`,
  'g',
);
/** A method that sends anything, with a variable as its first argument. */
const SENDS_VARIABLE = new RegExp(
  `^(?:await )?(?:query|execute|unsafe|raw|request|fetch|send|sendCommand|write|end|json)(?:<[^()]*>)?\\(\\s*(?:JSON\\.stringify\\()?(?:\\.{3})?(${ID})\\s*[,)]`,
);
const STATUS_VARIABLE = new RegExp(`(?:\\b(?:writeHead|status|code)\\(|\\.statusCode = )(${ID})\\s*[,);]`, 'g');

/** Whether the nearest declaration of `name` in `before` is a parameter. */
function isParameter(name: string, before: string): boolean {
  const word = `(?<![\\w$.])${name.replaceAll('$', '\\$')}(?![\\w$])`;
  const declaration = [...before.matchAll(PARAMETERS)].findLast(([, list, one]) =>
    new RegExp(word).test(list ?? one ?? ''),
  );
  if (declaration === undefined) return false;
  return !new RegExp(`\\b(?:const|let|var|function)\\s+(?:[[{][^=;]*)?${word}`).test(before.slice(declaration.index));
}

/** `before` and `after` are the text on each side of the position of the call. */
function callsGivenFunction(before: string, after: string): boolean {
  // V8 points at the name of a method, or at the parenthesis of any other call.
  if (/^(?:apply|call)\(/.test(after)) return new RegExp(`(?:(?<![\\w$.])${ID}|[\\])])\\.$`).test(before.slice(-80));
  if (/^new (?:\w*Promise|P)\(/.test(after)) return true;
  const name = new RegExp(`^(${ID})\\(`).exec(after)?.[1];
  return name !== undefined && !before.endsWith('.') && isParameter(name, before);
}

function sendsGivenData(before: string, after: string): boolean {
  const data = SENDS_VARIABLE.exec(after)?.[1];
  if (data !== undefined && isParameter(data, before)) return true;
  if (!/^(?:end|write|send|json)\(/.test(after)) return false;
  // The status is set in the same statement, or just before it.
  const status = [...before.split('\n').slice(-4).join('\n').matchAll(STATUS_VARIABLE)].at(-1)?.[1];
  return status !== undefined && isParameter(status, before);
}

export function forwardingAt(lines: readonly string[], line: number, column: number): SourceFrame['forwards'] {
  const text = lines[line - 1] ?? '';
  const earlier = lines.slice(Math.max(0, line - 1 - MAX_LINES), line - 1).map((one) => one.slice(-MAX_DISTANCE));
  const before = [...earlier, text.slice(0, column - 1)].join('\n').slice(-MAX_DISTANCE);
  const after = `${text.slice(column - 1, column + 200)} ${lines[line]?.slice(0, 200) ?? ''}`;
  if (callsGivenFunction(before, after)) return 'function';
  return sendsGivenData(before, after) ? 'data' : undefined;
}
