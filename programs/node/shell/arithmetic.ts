/** Evaluates `$(( … ))` with 64-bit integers. */
import { parse, type ArithmeticExpression } from 'unbash';
import type { Shell } from './state.ts';
import { isUnknown } from './unknown.ts';
import { isName } from './words.ts';

type Operation = (a: bigint, b: bigint) => bigint | boolean | undefined;

const OPERATIONS: Readonly<Record<string, Operation>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => (b === 0n ? undefined : a / b),
  '%': (a, b) => (b === 0n ? undefined : a % b),
  '**': (a, b) => (b < 0n || b > 64n ? undefined : a ** b),
  '<<': (a, b) => a << (b & 63n),
  '>>': (a, b) => a >> (b & 63n),
  '&': (a, b) => a & b,
  '|': (a, b) => a | b,
  '^': (a, b) => a ^ b,
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '==': (a, b) => a === b,
  '!=': (a, b) => a !== b,
  '&&': (_, b) => b !== 0n,
  '||': (_, b) => b !== 0n,
  ',': (_, b) => b,
};

function integerOf(text: string): bigint | undefined {
  const [, sign, digits] = /^([-+]?)(0x[\da-f]{1,16}|0[0-7]{0,22}|[1-9]\d{0,18}|)$/i.exec(text.trim()) ?? [];
  if (digits === undefined) return undefined;
  const value = BigInt(/^0\d/.test(digits) ? `0o${digits}` : digits);
  return sign === '-' ? -value : value;
}

/** Returns the value of an expression whose `$` expansions are done, or undefined if it is unknown or invalid. */
export function calculate(shell: Shell, text: string): bigint | undefined {
  if (isUnknown(text) || text.length > 1_000) return undefined;
  const { commands, errors = [] } = parse(`((${text}))`);
  const node = commands[0]?.command;
  if (node?.type !== 'ArithmeticCommand' || errors.length > 0) return undefined;
  return node.expression === undefined ? 0n : valueOf(shell, node.expression);
}

function assigned(shell: Shell, target: ArithmeticExpression, value: bigint | undefined): bigint | undefined {
  if (target.type !== 'ArithmeticWord' || !isName(target.value)) return undefined;
  shell.set(target.value, value?.toString() ?? shell.unknown(`$${target.value}`));
  return value;
}

function apply(operator: string, a: bigint | undefined, b: bigint | undefined): bigint | undefined {
  const value = a === undefined || b === undefined ? undefined : OPERATIONS[operator]?.(a, b);
  return value === undefined ? undefined : BigInt.asIntN(64, BigInt(value));
}

function valueOf(shell: Shell, node: ArithmeticExpression): bigint | undefined {
  const of = (inner: ArithmeticExpression): bigint | undefined => shell.run.nested(() => valueOf(shell, inner));
  switch (node.type) {
    case 'ArithmeticWord':
      return integerOf(isName(node.value) ? (shell.get(node.value) ?? '') : node.value);
    case 'ArithmeticGroup':
      return of(node.expression);
    case 'ArithmeticTernary': {
      const test = of(node.test);
      return test === undefined ? undefined : of(test === 0n ? node.alternate : node.consequent);
    }
    case 'ArithmeticUnary': {
      const { operator, operand, prefix } = node;
      const value = of(operand);
      if (operator.length === 1)
        return apply({ '!': '==', '~': '^' }[operator] ?? operator, operator === '~' ? -1n : 0n, value);
      const next = assigned(shell, operand, apply(operator.charAt(0), value, 1n));
      return prefix ? next : value;
    }
    case 'ArithmeticBinary': {
      const { operator, left, right } = node;
      if (operator === '=') return assigned(shell, left, of(right));
      const first = of(left);
      if (operator === '&&' && first === 0n) return 0n;
      if (operator === '||' && first !== undefined && first !== 0n) return 1n;
      if (operator in OPERATIONS) return apply(operator, first, of(right));
      return assigned(shell, left, apply(operator.slice(0, -1), first, of(right)));
    }
    default:
      return undefined;
  }
}
