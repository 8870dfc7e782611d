/** Expands words as POSIX specifies: parameters, commands and arithmetic, then field splitting, then pathnames. */
import { parse, type ParameterExpansionPart, type ParameterOperation, type Word, type WordPart } from 'unbash';
import { calculate } from './arithmetic.ts';
import { escaped, hasWildcard, matchingLengths, pathsMatching } from './patterns.ts';
import type { Shell } from './state.ts';
import { isUnknown, partsOf, shown } from './unknown.ts';
import { isName } from './words.ts';

/**
 * `quoted` text is final, `plain` text can be a pattern, and `expanded` text is also split into fields. A `boundary`
 * separates the values of `$@`.
 */
interface Piece {
  readonly kind: 'quoted' | 'plain' | 'expanded' | 'boundary';
  readonly text: string;
}

type Kind = Exclude<Piece['kind'], 'boundary'>;

/** The variables that a shell or a container runtime sets. */
const PROVIDED = /^(?:HOME|HOSTNAME|PATH|PPID|RANDOM|SECONDS|E?UID|OSTYPE)$/;

const joined = (pieces: readonly Piece[]): string => pieces.map(({ text }) => text).join('');

const asPattern = ({ kind, text }: Piece): string => (kind === 'quoted' && !isUnknown(text) ? escaped(text) : text);

/** Expands a word to one string, as in an assignment. */
export const textOf = (shell: Shell, word: Word): string => joined(piecesOf(shell, word, 'plain'));

export const patternOf = (shell: Shell, word: Word): string => piecesOf(shell, word, 'plain').map(asPattern).join('');

/** Expands text as if it were in double quotes, as in a here-document. */
export function documentOf(shell: Shell, text: string): string {
  const node = parse(`:<<ORRERY_END\n${text}\nORRERY_END\n`).commands[0]?.command;
  const document = node?.type === 'Command' ? node.redirects[0] : undefined;
  const parts = document?.type === 'HereDoc' ? document.body.parts : undefined;
  if (parts === undefined) return text.replaceAll(/\\([$`\\])|\\\n/g, '$1');
  const expand = (): Piece[] => parts.flatMap((part) => piecesOfPart(shell, part, 'quoted'));
  return joined(shell.within({ place: shell.place }, expand)).slice(0, -1);
}

export const arithmeticOf = (shell: Shell, text: string): bigint | undefined =>
  calculate(shell, documentOf(shell, text));

export function fieldsOf(shell: Shell, word: Word): string[] {
  return withBraces(shell, word.parts)
    .flatMap((parts) => split(shell, piecesOf(shell, { text: word.text, value: word.value, parts }, 'plain')))
    .flatMap((field) => {
      const text = shell.run.counted(joined(field));
      const pattern = field.map(asPattern).join('');
      if (shell.options.has('f') || isUnknown(text) || !hasWildcard(pattern)) return text;
      // An option or a URL is no path, even if it contains `?` or `*`.
      const paths = /^-|:\/\//.test(text) ? [] : pathsMatching(shell, pattern);
      if (paths === undefined) return shell.unknown(text);
      return paths.length > 0 ? paths : text;
    });
}

/** Returns the variants of a word with `{a,b}` or `{1..3}`, which only Bash expands. */
function withBraces(shell: Shell, parts: Word['parts']): readonly Word['parts'][] {
  const at = parts?.findIndex(({ type }) => type === 'BraceExpansion') ?? -1;
  if (parts === undefined || at < 0 || shell.dialect !== 'bash') return [parts];
  const { text, pos, end } = parts[at] as WordPart;
  const [, from, to] = /^\{(0|[1-9]\d{0,3})\.\.(0|[1-9]\d{0,3})\}$/.exec(text) ?? [];
  const step = Number(to) < Number(from) ? -1 : 1;
  const range = Array.from({ length: Math.abs(Number(to) - Number(from)) + 1 }, (_, i) => Number(from) + i * step);
  const list = /^\{[^{}$'"`\\]*\}$/.test(text) && text.includes(',') ? text.slice(1, -1).split(',') : undefined;
  const values = from === undefined ? (list ?? [shell.unknown(text)]) : range.map(String);
  return values.flatMap((value) =>
    shell.run.nested(() => withBraces(shell, parts.with(at, { type: 'SingleQuoted', text, value, pos, end }))),
  );
}

function split(shell: Shell, pieces: readonly Piece[]): Piece[][] {
  const separators = shell.get('IFS') ?? ' \t\n';
  const fields: Piece[][] = [];
  let field: Piece[] = [];
  // White space and one other separator next to it delimit a single field together.
  let followsSpace = false;
  const end = (keepsEmpty: boolean): void => {
    if (field.length > 0 || keepsEmpty) fields.push(field);
    field = [];
  };
  for (const piece of pieces) {
    if (piece.kind === 'boundary') end(false);
    else if (piece.kind !== 'expanded') field.push(piece);
    else
      for (const char of partsOf(piece.text).flatMap((part) => (isUnknown(part) ? part : part.split('')))) {
        if (!separators.includes(char)) field.push({ kind: 'plain', text: char });
        else if (' \t\n'.includes(char)) {
          followsSpace ||= field.length > 0;
          end(false);
        } else {
          end(!followsSpace);
          followsSpace = false;
        }
      }
  }
  end(false);
  return fields;
}

/** `kind` is that of the word's unquoted text. */
function piecesOf(shell: Shell, word: Pick<Word, 'text' | 'value' | 'parts'>, kind: Kind): Piece[] {
  const pieces = shell.run.nested(
    () => word.parts?.flatMap((part) => piecesOfPart(shell, part, kind)) ?? literal(word, kind),
  );
  const [first] = pieces;
  if (kind === 'quoted' || first === undefined || !/^~(?:\/|$)/.test(word.text)) return pieces;
  const home: Piece = { kind: 'quoted', text: shell.get('HOME') ?? shell.unknown('~') };
  return [home, { ...first, text: first.text.slice(1) }, ...pieces.slice(1)];
}

function literal({ text, value }: Pick<Word, 'text' | 'value'>, kind: Kind): Piece[] {
  if (kind === 'quoted') return [{ kind, text: value }];
  return text
    .split(/(\\.)/s)
    .filter((part) => part !== '' && part !== '\\\n')
    .map((part) => (/^\\./s.test(part) ? { kind: 'quoted', text: part.slice(1) } : { kind, text: part }));
}

function piecesOfPart(shell: Shell, part: WordPart, kind: Kind): Piece[] {
  const result = (text: string): Piece[] => [
    { kind: kind === 'quoted' ? kind : 'expanded', text: shell.run.counted(text) },
  ];
  switch (part.type) {
    case 'Literal':
      return literal(part, kind);
    case 'Glob':
    case 'BraceExpansion': {
      const inner = part.parts?.flatMap((one) => piecesOfPart(shell, one, kind));
      if (inner === undefined || !/[$'"`]/.test(part.text)) return literal({ ...part, value: part.text }, kind);
      return [{ kind, text: part.text.charAt(0) }, ...inner, { kind, text: part.text.slice(-1) }];
    }
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return [{ kind: 'quoted', text: part.type === 'AnsiCQuoted' ? part.value.replaceAll('\0', '') : part.value }];
    case 'DoubleQuoted':
    case 'LocaleString':
      return part.parts.length === 0
        ? [{ kind: 'quoted', text: '' }]
        : part.parts.flatMap((one) => piecesOfPart(shell, one, 'quoted'));
    case 'SimpleExpansion':
      return parameter(shell, { text: part.text, parameter: part.text.slice(1) }, kind);
    case 'ParameterExpansion':
      return parameter(shell, part, kind);
    case 'ArithmeticExpansion': {
      const inner = part.text.startsWith('$((') ? part.text.slice(3, -2) : part.text.slice(2, -1);
      return result(arithmeticOf(shell, inner)?.toString() ?? shell.unknown(part.text));
    }
    case 'CommandExpansion':
    case 'ProcessSubstitution': {
      const text = outputOf(shell, part);
      if (part.type === 'CommandExpansion') return result(text.slice(0, text.search(/(?<!\n)\n*$/)));
      const path = `/dev/fd/${part.pos}`;
      shell.run.written.set(path, { text, place: shell.place });
      return result(path);
    }
    default:
      return result(shell.unknown(part.text));
  }
}

function outputOf(shell: Shell, { script, text }: Extract<WordPart, { script: unknown }>): string {
  if (script === undefined) return shell.unknown(text);
  const output: string[] = [];
  const child = shell.fork({ output, isCaptured: true, place: shell.place, loops: 0 });
  if (shell.dialect === 'bash') child.options.delete('e');
  const { interpreter } = shell.run;
  shell.substitutionStatus = interpreter.process(child, () => interpreter.tree(child, script));
  const printed = output.join('');
  return isUnknown(printed) && /^\0[^\0]*\0$/.test(printed) ? shell.unknown(text) : printed;
}

type Parameter = Pick<ParameterExpansionPart, 'text' | 'parameter'> & Partial<ParameterExpansionPart>;

/** Returns the values of a parameter, which are none if it is not set. */
function valuesOf(shell: Shell, name: string): readonly string[] {
  if (name === '@' || name === '*') return shell.args;
  if (name === '0' || (name === 'BASH_VERSION' && shell.dialect === 'bash')) return [shell.name];
  if (/^\d+$/.test(name)) return shell.args.slice(Number(name) - 1, Number(name));
  if (name === '#') return [String(shell.args.length)];
  if (name === '?') return [String(shell.status)];
  const isProvided = !isName(name) || PROVIDED.test(name);
  return shell.variables.get(name)?.values ?? (isProvided ? [shell.unknown(`$${name}`)] : []);
}

function parameter(shell: Shell, part: Parameter, kind: Kind): Piece[] {
  const { text, prefix, index, operation } = part;
  const isPosix = index === undefined && prefix !== '!' && /^(?:Default|Remove)$/.test(operation?.type ?? 'Default');
  if (!isPosix && shell.lacks(text)) shell.fail('the script ends with "Bad substitution"');
  const name = prefix === '!' ? (valuesOf(shell, part.parameter)[0] ?? '') : part.parameter;
  const selector = index?.text ?? name;
  const isList = selector === '@' || selector === '*';
  const pieces = (all: readonly string[]): Piece[] => {
    const own = kind === 'quoted' ? kind : 'expanded';
    if (!isList || (selector === '*' && kind === 'quoted'))
      return [{ kind: own, text: shell.run.counted(all.join((shell.get('IFS') ?? ' ').charAt(0))) }];
    const boundary: Piece = { kind: 'boundary', text: ' ' };
    return all.flatMap((one): Piece[] => [boundary, { kind: own, text: shell.run.counted(one) }]).slice(1);
  };
  const at = index === undefined || isList ? 0n : arithmeticOf(shell, index.text);
  if (at === undefined || isUnknown(name) || (prefix === '!' && isList)) return pieces([shell.unknown(text)]);
  const values = isList ? valuesOf(shell, name) : valuesOf(shell, name).slice(Number(at)).slice(0, 1);
  if (operation?.type === 'Default') {
    const { operator, operand } = operation;
    const value = values.join(' ');
    const isEmpty = isUnknown(value) ? isBlank(shell, value, text) : value === '';
    const isSet = values.length > 0 && !(operator.startsWith(':') && isEmpty);
    if (isSet !== operator.endsWith('+')) return pieces(isSet ? values : []);
    if (operator.endsWith('?')) shell.fail(`the script exits, because ${name} has no value`);
    const given = piecesOf(shell, operand, kind === 'quoted' ? kind : 'expanded');
    if (!operator.endsWith('=')) return [...pieces([]), ...given];
    shell.set(name, joined(given));
    return pieces([joined(given)]);
  }
  if (values.length === 0 && !isList && shell.options.has('u'))
    shell.fail(`the script exits, because ${name} is not set`);
  if (prefix === '#' && isList) return pieces([String(values.length)]);
  if (operation === undefined && prefix !== '#') return pieces(values);
  if (operation?.type === 'Slice' && isList)
    return pieces(
      sliced(shell, index === undefined ? [shell.name, ...values] : values, operation) ?? [shell.unknown(text)],
    );
  const change = (value: string): string | undefined =>
    operation === undefined ? String(value.length) : changed(shell, value, operation);
  return pieces(
    values
      .concat(values.length > 0 || isList ? [] : '')
      .map((one) => (isUnknown(one) ? undefined : change(one)) ?? shell.unknown(text)),
  );
}

/** Whether a value with unknown text is empty. Process ids and the variables that a runtime provides never are. */
export function isBlank(shell: Shell, value: string, code: string): boolean {
  const isPresent = partsOf(value).some((part) => part !== '' && (!isUnknown(part) || /^\$[$!A-Z]/.test(shown(part))));
  return !isPresent && !shell.decide(`-n ${value}`, `${code} has a value`, true);
}

function sliced(
  shell: Shell,
  items: readonly string[],
  { offset, length }: Extract<ParameterOperation, { type: 'Slice' }>,
): string[] | undefined {
  const start = arithmeticOf(shell, offset.text);
  const count = length === undefined ? BigInt(items.length) : arithmeticOf(shell, length.text);
  return start === undefined || count === undefined ? undefined : items.slice(Number(start)).slice(0, Number(count));
}

/** Returns undefined if the result is not known. */
function changed(shell: Shell, value: string, operation: ParameterOperation): string | undefined {
  if (operation.type === 'Slice') return sliced(shell, value.split(''), operation)?.join('');
  if (operation.type === 'CaseModification' && operation.operand === undefined) {
    const head = operation.operator.length === 1 ? value.charAt(0) : value;
    return (operation.operator.startsWith('^') ? head.toUpperCase() : head.toLowerCase()) + value.slice(head.length);
  }
  if (operation.type !== 'Remove' && operation.type !== 'Replace') return undefined;
  const { operator } = operation;
  const pattern = patternOf(shell, operation.type === 'Remove' ? operation.operand : operation.pattern);
  if (isUnknown(pattern)) return undefined;
  const replacement = operation.type === 'Replace' ? textOf(shell, operation.replacement) : '';
  if (operator === '/' || operator === '//') {
    let result = '';
    for (let i = 0; i < value.length;) {
      const length = matchingLengths(shell.run, pattern, value.slice(i)).at(-1) ?? 0;
      result += length > 0 ? shell.run.counted(replacement) : value.charAt(i);
      i += Math.max(length, 1);
      if (length > 0 && operator === '/') return result + value.slice(i);
    }
    return result;
  }
  const isSuffix = operator.endsWith('%');
  const length = matchingLengths(shell.run, pattern, value, isSuffix).at(operator.length === 1 ? 0 : -1);
  if (length === undefined) return value;
  return isSuffix ? value.slice(0, value.length - length) + replacement : replacement + value.slice(length);
}
