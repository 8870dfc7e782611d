/**
 * Parses the subset of PromQL that alerting and recording rules commonly use. Other PromQL features are rejected by
 * name, so that no rule silently changes its meaning.
 */
import { ConfigError, nearest } from '../../../sim/internal.ts';
import { DURATION, prometheusDuration } from './duration.ts';
import {
  AGGREGATORS,
  FUNCTIONS,
  isComparison,
  isSetOperator,
  kindOf,
  type Aggregator,
  type Expression,
  type FunctionName,
  type Grouping,
  type Matcher,
  type Operator,
  type Selector,
  type ValueKind,
} from './expression.ts';
import { NAME } from './labels.ts';
import { matcherOf, matches } from './matches.ts';
import { placeIn, tokensOf, type Token } from './tokens.ts';
import { isUnsupported } from './unsupported.ts';

/** The binary operators, from lowest to highest precedence. */
const BINDING: readonly (readonly string[])[] = [
  ['or'],
  ['and', 'unless'],
  ['==', '!=', '<=', '>=', '<', '>'],
  ['+', '-'],
  ['*', '/', '%'],
];

const ALL_OTHERS: Grouping = { only: false, labels: [] };
const KINDS: Readonly<Record<ValueKind, string>> = {
  scalar: 'a number',
  vector: 'an instant vector, such as up',
  range: 'a range vector, such as errors_total[5m]',
};

/**
 * Parses a PromQL expression. `where` names the source in errors.
 * @throws ConfigError if it is invalid or unsupported.
 */
export const parseExpression = (source: string, where: string): Expression => new Parser(source, where).whole();

class Parser {
  private readonly source: string;
  private readonly where: string;
  private readonly tokens: readonly Token[];
  private next = 0;

  constructor(source: string, where: string) {
    this.source = source;
    this.where = where;
    this.tokens = tokensOf(source, where);
  }

  whole(): Expression {
    const expression = this.binary(0);
    if (this.token.kind !== 'end') this.refuse('an operator, or the end');
    return expression;
  }

  private get token(): Token {
    return this.tokens[this.next] as Token;
  }

  /** The current token in lower case, or `''` if it is a string literal. */
  private get word(): string {
    return this.token.kind === 'string' ? '' : this.token.text.toLowerCase();
  }

  private refuse(expected: string, token = this.token): never {
    const got = token.kind === 'end' ? 'the end' : this.source.slice(token.at).split(/\s/)[0];
    throw new ConfigError(placeIn(this.source, token.at, this.where), got, expected);
  }

  /** Consumes the current token if it is this keyword or symbol. */
  private takes(word: string): boolean {
    if (this.word !== word || this.token.kind === 'end') return false;
    this.next++;
    return true;
  }

  private needs(sign: string): void {
    if (!this.takes(sign)) this.refuse(`\`${sign}\``);
  }

  private binary(level: number): Expression {
    const operators = BINDING[level];
    if (operators === undefined) return this.signed();
    let left = this.binary(level + 1);
    while (operators.includes(this.word)) left = this.joined(left, () => this.binary(level + 1));
    return left;
  }

  private signed(): Expression {
    const { token } = this;
    if (this.takes('+')) return this.checked(this.signed(), ['scalar', 'vector'], token);
    if (!this.takes('-')) return this.power();
    return { kind: 'negative', of: this.checked(this.signed(), ['scalar', 'vector'], token) };
  }

  /** Parses `^`, which is right-associative. It binds tighter than a sign before it and allows a sign after it. */
  private power(): Expression {
    const base = this.ranged();
    return this.word === '^' ? this.joined(base, () => this.signed()) : base;
  }

  private joined(left: Expression, side: () => Expression): Expression {
    const sign = this.token;
    const operator = this.word as Operator;
    this.next++;
    const { token } = this;
    const isBool = this.takes('bool');
    if (isBool && !isComparison(operator)) this.refuse('`bool` after a comparison only', token);
    const matching = this.matching();
    const right = side();
    const kinds = [kindOf(left), kindOf(right)];
    if (kinds.includes('range')) this.refuse('operands that are not range vectors', sign);
    if (isSetOperator(operator) && kinds.includes('scalar')) this.refuse('instant vectors on both sides', sign);
    if (isComparison(operator) && !isBool && !kinds.includes('vector')) this.refuse('`bool` between two numbers', sign);
    if (matching !== undefined && kinds.includes('scalar'))
      this.refuse('`on` and `ignoring` between vectors only', sign);
    return { kind: 'binary', operator, left, right, isBool, matching: matching ?? ALL_OTHERS };
  }

  private matching(): Grouping | undefined {
    const only = this.word === 'on';
    if (!only && this.word !== 'ignoring') return undefined;
    this.next++;
    const labels = this.labels();
    if (this.word.startsWith('group_'))
      this.refuse('one series on each side: group_left and group_right are not supported');
    return { only, labels };
  }

  private labels(): readonly string[] {
    const labels: string[] = [];
    this.needs('(');
    while (!this.takes(')')) {
      if (this.token.kind !== 'name') this.refuse('a label, or `)`');
      labels.push(this.token.text);
      this.next++;
      if (this.word !== ')') this.needs(',');
    }
    return labels;
  }

  /** Parses a primary expression with an optional range. */
  private ranged(): Expression {
    const start = this.token;
    const of = this.primary();
    let expression = of;
    if (this.takes('[')) {
      const { kind, text } = this.token;
      const range = kind === 'duration' ? prometheusDuration(text) : undefined;
      if (range === undefined || range === 0) this.refuse(`${DURATION}, above 0`);
      this.next++;
      if (this.word.startsWith(':')) this.refuse('`]`: subqueries are not supported');
      this.needs(']');
      if (of.kind !== 'selector' || start.text === '(') this.refuse('a range of a selector only', start);
      expression = { kind: 'range', of, range };
    }
    if (this.word === 'offset' || this.word === '@')
      this.refuse(`an expression without \`${this.word}\`, which is not supported`);
    return expression;
  }

  private primary(): Expression {
    const { token } = this;
    if (this.takes('(')) {
      const inner = this.binary(0);
      this.needs(')');
      return inner;
    }
    if (this.word === '{') return this.selector([]);
    if (token.kind === 'number' || /^(inf|nan)$/.test(this.word)) {
      this.next++;
      return { kind: 'number', value: numberIn(token.text) };
    }
    if (token.kind !== 'name') this.refuse('a metric, a number, a function or `(`');
    const follows = this.tokens[this.next + 1] as Token;
    const isCall = follows.kind === 'sign' && follows.text === '(';
    if (isCall || (/^(by|without)$/i.test(follows.text) && follows.kind === 'name')) {
      if (AGGREGATORS.some((one) => one === this.word)) return this.aggregation(this.word as Aggregator);
      if (Object.hasOwn(FUNCTIONS, token.text)) return this.call(token.text as FunctionName);
      const known = [...AGGREGATORS, ...Object.keys(FUNCTIONS)];
      if (isUnsupported(token.text)) this.refuse(`one of ${known.join(', ')}: ${token.text} is not supported`);
      const meant = nearest(token.text, known);
      this.refuse(
        meant === undefined ? `a function: there are ${known.join(', ')}` : `a function; did you mean ${meant}?`,
      );
    }
    this.next++;
    return this.selector([{ label: NAME, operator: '=', value: token.text }]);
  }

  private aggregation(operator: Aggregator): Expression {
    this.next++;
    const before = this.grouping();
    this.needs('(');
    const start = this.token;
    const of = this.checked(this.binary(0), ['vector'], start);
    this.needs(')');
    const grouping = before ?? this.grouping() ?? { only: true, labels: [] };
    return { kind: 'aggregation', operator, of, grouping };
  }

  private grouping(): Grouping | undefined {
    const only = this.word === 'by';
    if (!only && this.word !== 'without') return undefined;
    this.next++;
    return { only, labels: this.labels() };
  }

  private call(name: FunctionName): Expression {
    this.next++;
    this.needs('(');
    const of = FUNCTIONS[name].map((kind, i) => {
      if (i > 0) this.needs(',');
      const start = this.token;
      return this.checked(this.binary(0), [kind], start);
    });
    this.needs(')');
    return { kind: 'call', name, of };
  }

  private checked(expression: Expression, kinds: readonly ValueKind[], start: Token): Expression {
    if (kinds.includes(kindOf(expression))) return expression;
    return this.refuse(kinds.map((kind) => KINDS[kind]).join(' or '), start);
  }

  private selector(named: readonly Matcher[]): Selector {
    const start = this.token;
    const matchers = [...named];
    if (this.takes('{')) {
      while (!this.takes('}')) {
        matchers.push(this.matcher(named.length > 0));
        if (this.word !== '}') this.needs(',');
      }
    }
    if (matchers.every((matcher) => matches(matcher, '')))
      this.refuse('a selector that does not match everything', start);
    return { kind: 'selector', matchers };
  }

  private matcher(isNamed: boolean): Matcher {
    const { kind, text: label } = this.token;
    if (kind !== 'name' || label.includes(':')) this.refuse('a label, or `}`');
    if (label === NAME && isNamed) this.refuse('the metric name only once');
    this.next++;
    const operator = this.word;
    if (!/^(=|!=|=~|!~)$/.test(operator)) this.refuse('`=`, `!=`, `=~` or `!~`');
    this.next++;
    const { token } = this;
    if (token.kind !== 'string') this.refuse('a quoted string');
    this.next++;
    try {
      return matcherOf(label, operator as Matcher['operator'], token.text);
    } catch {
      return this.refuse('a regular expression that means the same in RE2 and JavaScript', token);
    }
  }
}

function numberIn(text: string): number {
  if (/^inf$/i.test(text)) return Infinity;
  return /^nan$/i.test(text) ? Number.NaN : Number(text);
}
