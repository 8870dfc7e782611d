/** Evaluates `test`, `[`, `[[` and the patterns of `case`. */
import type { TestExpression } from 'unbash';
import { arithmeticOf, isBlank, patternOf, textOf } from './expansion.ts';
import { matches, regularExpressionOf } from './patterns.ts';
import type { Shell } from './state.ts';
import { isUnknown, shown } from './unknown.ts';

const UNARY = /^-[nzefdrwxsLhSpbctv]$/;
const BINARY = /^(?:[=!]?=|[<>]|-(?:eq|ne|[lg][te]|nt|ot|ef))$/;

/** A process id is not known, but it is a positive number. */
const numberOf = (value: string): number => {
  if (isUnknown(value) && /^\$[$!]$/.test(shown(value))) return 2;
  return /^\s*[-+]?\d+\s*$/.test(value) ? Number(value) : Number.NaN;
};

function unary(shell: Shell, operator: string, value: string, code: string): boolean {
  if (operator === '-n' || operator === '-z')
    return (isUnknown(value) ? isBlank(shell, value, shown(value)) : value === '') === (operator === '-z');
  if (operator === '-v') return shell.get(value) !== undefined;
  if (operator === '-t' || value === '') return false;
  const path = shell.path(value);
  const kind = isUnknown(value) ? undefined : shell.run.kindOf(path);
  if (kind === undefined) return shell.decide(`exists ${path}`, `${shown(value)} exists`, false);
  if (kind === 'missing') return false;
  if (operator === '-f' || operator === '-d') return (kind === 'file') === (operator === '-f');
  if (operator === '-s') return shell.run.read(path)?.text !== '';
  if (operator === '-e' || operator === '-r') return true;
  // Permissions and links are not recorded.
  return shell.decide(`${operator} ${path}`, code, operator === '-w' || operator === '-x');
}

/** Returns undefined for an error. */
function binary(shell: Shell, left: string, operator: string, right: string, code: string): boolean | undefined {
  const difference = numberOf(left) - numberOf(right);
  const isNumeric = /^-(?:eq|ne|[lg][te])$/.test(operator);
  if (isNumeric && !Number.isNaN(difference)) {
    const results = { eq: difference === 0, lt: difference < 0, gt: difference > 0 };
    return { ...results, ne: !results.eq, ge: !results.lt, le: !results.gt }[operator.slice(1)];
  }
  const isNegated = operator === '!=' || operator === '-ne';
  if (operator.endsWith('=') && (left === '' || right === ''))
    return unary(shell, '-z', left + right, code) !== isNegated;
  if (isUnknown(left + right) || (operator.startsWith('-') && !isNumeric))
    return shell.decide(`${left} ${operator} ${right}`, code, isNegated);
  if (isNumeric) return undefined;
  if (operator === '<' || operator === '>') return operator === '<' ? left < right : left > right;
  return (left === right) !== isNegated;
}

/** Returns the exit status of `test`. */
export function test(shell: Shell, words: readonly string[]): number {
  const code = `[ ${words.map(shown).join(' ')} ]`;
  let i = 0;
  let isValid = true;
  const primary = (): boolean => {
    const [first, second = '', third] = words.slice(i, i + 3);
    if (third !== undefined && BINARY.test(second)) {
      i += 3;
      const result = second === '==' && shell.lacks('==') ? undefined : binary(shell, first ?? '', second, third, code);
      isValid &&= result !== undefined;
      return result === true;
    }
    isValid &&= first !== undefined;
    if (++i >= words.length) return unary(shell, '-n', first ?? '', code);
    if (first === '!') return !shell.run.nested(primary);
    if (first === '(') {
      const result = shell.run.nested(either);
      isValid &&= words[i++] === ')';
      return result;
    }
    return UNARY.test(first ?? '')
      ? unary(shell, first ?? '', words[i++] ?? '', code)
      : unary(shell, '-n', first ?? '', code);
  };
  const chain = (operator: string, operand: () => boolean): boolean[] => {
    const results = [operand()];
    while (words[i] === operator) {
      i++;
      results.push(operand());
    }
    return results;
  };
  const either = (): boolean => chain('-o', () => chain('-a', primary).every(Boolean)).includes(true);
  if (words.length === 0) return 1;
  const result = either();
  return isValid && i === words.length ? Number(!result) : 2;
}

export function isMatch(shell: Shell, value: string, pattern: string): boolean {
  if (pattern === '*' || !isUnknown(value + pattern)) return matches(shell.run, pattern, value);
  return shell.decide(`${value} matches ${pattern}`, `${shown(value)} matches ${shown(pattern)}`, false);
}

/** Evaluates the expression in `[[ … ]]`. */
export function holds(shell: Shell, node: TestExpression): boolean {
  const inner = (one: TestExpression): boolean => shell.run.nested(() => holds(shell, one));
  if (node.type === 'TestGroup') return inner(node.expression);
  if (node.type === 'TestNot') return inner(node.operand) === (node.negations.length % 2 === 0);
  if (node.type === 'TestLogical')
    return node.operator === '&&' ? node.operands.every(inner) : node.operands.some(inner);
  if (node.type === 'TestUnary')
    return unary(shell, node.operator, textOf(shell, node.operand), `[[ ${node.operator} ${node.operand.text} ]]`);
  const { operator } = node;
  const code = `[[ ${node.left.text} ${operator} ${node.right.text} ]]`;
  const left = textOf(shell, node.left);
  if (operator.endsWith('=')) {
    const pattern = patternOf(shell, node.right);
    return (pattern === '' ? unary(shell, '-z', left, code) : isMatch(shell, left, pattern)) !== (operator === '!=');
  }
  const right = textOf(shell, node.right);
  if (operator === '=~') {
    const source = node.right.parts?.some(({ type }) => type.endsWith('Quoted')) ? undefined : node.right.text;
    const known = source === undefined ? right.replaceAll(/\W/g, '\\$&') : /\$[\w{]/.test(source) ? right : source;
    const expression = isUnknown(left + right) ? undefined : regularExpressionOf(shell.run, known, left.length);
    const found = expression?.exec(left);
    shell.set('BASH_REMATCH', found === undefined ? shell.unknown(code) : Array.from(found ?? [], (one) => one ?? ''));
    return found === undefined ? shell.decide(`${left} =~ ${right}`, code, false) : found !== null;
  }
  const operand = (text: string): string =>
    operator.startsWith('-') ? (arithmeticOf(shell, text)?.toString() ?? text) : text;
  return binary(shell, operand(left), operator, operand(right), code) === true;
}
