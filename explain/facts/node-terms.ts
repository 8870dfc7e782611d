/** Applies the vocabulary that a model declares. A custom actor has none: its phases are guessed, and all its data matters. */
import { isObject } from '../../sim/base/objects.ts';
import { isActivity, phaseRank, type PhaseRank } from '../../sim/base/phases.ts';
import { isPlainRecord } from '../../sim/base/values/kinds.ts';
import { NEVER } from '../../sim/base/time.ts';
import type { StatePath } from '../../sim/trace/state-changes.ts';
import type { TraceData } from '../../sim/trace/trace.ts';
import { SHARED_VOCABULARY, type NodeWording, type Vocabulary } from '../../sim/base/vocabulary.ts';
import { memoize } from '../base/memoize.ts';

/** A smaller number in a field for times is a position or a count. */
const LEAST_TIME = 1_000;

export class NodeTerms {
  readonly isOfDesign: boolean;
  private readonly name: string;
  private readonly component: string | undefined;
  private readonly own: Vocabulary | undefined;
  private readonly activities: readonly string[];
  private readonly hidden: ReadonlySet<unknown>;
  private readonly times: readonly string[];

  constructor(name: string, { vocabulary, component, isOfDesign }: NodeWording = { isOfDesign: false }) {
    const all = vocabulary === undefined ? [] : [SHARED_VOCABULARY, vocabulary];
    this.name = name;
    this.isOfDesign = isOfDesign;
    this.component = component;
    this.own = vocabulary;
    this.activities = all.flatMap(({ activities = [] }) => activities);
    this.hidden = new Set(all.flatMap(({ hidden = [] }) => hidden));
    this.times = all.flatMap(({ times = [] }) => times);
  }

  rankOf(phase: string): PhaseRank {
    const guess = phaseRank(phase);
    // The engine names the phases of a node that is down.
    if (this.own === undefined || guess === 'down') return guess;
    if (this.own.leading?.includes(phase)) return 'leading';
    return this.own.changing?.includes(phase) ? 'changing' : 'ordinary';
  }

  isActivity(phase: string): boolean {
    return this.own === undefined ? isActivity(phase) : this.activities.includes(phase);
  }

  /** Returns true if the two nodes should not lead at the same time. */
  isRival(other: NodeTerms): boolean {
    return other !== this && (this.own?.rivals?.includes(other.name) ?? other.component === this.component);
  }

  /** Returns true if a reader needs this part of the state. */
  matters(path: StatePath): boolean {
    if (path.length > 0 && this.own?.state?.includes(String(path[0])) === false) return false;
    return !path.some((field) => this.hidden.has(field));
  }

  /** Returns a model's data without hidden fields and empty lists, and with its times as text: `readyAt: 15s`. */
  shown(value: unknown, path: StatePath): unknown {
    const isTime = path.slice(-2).some((field) => this.isTime(String(field)));
    return this.own === undefined ? value : this.simplify(value, isTime);
  }

  /** Returns a noun phrase for a message that this node handles. */
  messageName(message: string, payload: unknown): string {
    const messages = new Map(Object.entries({ ...SHARED_VOCABULARY.messages, ...this.own?.messages }));
    const template = messages.get(`${message}:${fieldText(payload, 'op')}`) ?? messages.get(message) ?? 'request';
    return template.replaceAll(/\[([^{]*)\{([\w.]+)\}\]/g, (_part, words: string, path: string) => {
      const text = fieldText(payload, path);
      return text === '' ? '' : words + text;
    });
  }

  private isTime(field: string): boolean {
    return this.times.some((name) => (name.startsWith('*') ? field.endsWith(name.slice(1)) : field === name));
  }

  private simplify(value: unknown, isTime: boolean): unknown {
    if (Array.isArray(value)) return value.map((item) => this.simplify(item, isTime));
    if (isObject(value) && isPlainRecord(value))
      return Object.fromEntries(
        Object.entries(value)
          .filter(([field, item]) => !this.hidden.has(field) && !(Array.isArray(item) && item.length === 0))
          .map(([field, item]) => [field, this.simplify(item, isTime || this.isTime(field))]),
      );
    if (!isTime || typeof value !== 'number' || value < LEAST_TIME || value >= NEVER) return value;
    return `${Number((value / 1_000_000).toFixed(4))}s`;
  }
}

/** Returns the string or number at a dotted path as text, or an empty string. */
function fieldText(payload: unknown, path: string): string {
  let value = payload;
  for (const field of path.split('.')) value = (value as Record<string, unknown> | null | undefined)?.[field];
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

const allTerms = memoize((trace: TraceData) => trace.nodes.map((name, i) => new NodeTerms(name, trace.wordings?.[i])));
const NO_NODE = new NodeTerms('');

/** Returns the terms of the node with this index. */
export const termsOf = (trace: TraceData, node = -1): NodeTerms => allTerms(trace)[node] ?? NO_NODE;
