/** Hashes, sets, lists and sorted sets. Each knows the `bytes` of its strings, for the estimate of used memory. */
import { isInteger } from '../protocol/numbers.ts';
import { Dict } from './dict.ts';
import { RankTree } from './rank-tree.ts';

export class Hash extends Dict<string> {
  readonly type = 'hash';
  bytes = 0;

  override set(field: string, value: string): boolean {
    this.bytes += value.length - (this.get(field)?.length ?? -field.length);
    return super.set(field, value);
  }

  override delete(field: string): boolean {
    const value = this.get(field);
    if (value !== undefined) this.bytes -= field.length + value.length;
    return super.delete(field);
  }
}

const MAX_INTSET = 512;

export class MemberSet extends Dict<true> {
  readonly type = 'set';
  bytes = 0;
  /** Whether the set has only ever held a few integers, which Redis keeps in ascending order. */
  isIntset = true;

  add(member: string): boolean {
    if (!this.set(member, true)) return false;
    this.bytes += member.length;
    this.isIntset &&= this.size <= MAX_INTSET && isInteger(member);
    return true;
  }

  override delete(member: string): boolean {
    if (this.has(member)) this.bytes -= member.length;
    return super.delete(member);
  }

  override keys(): string[] {
    if (!this.isIntset) return super.keys();
    return super.keys().sort((a, b) => Number(a) - Number(b) || Number(BigInt(a) - BigInt(b)));
  }
}

export type End = 'left' | 'right';

export class List {
  readonly type = 'list';
  bytes = 0;
  private readonly tree = new RankTree<string>();

  get size(): number {
    return this.tree.size;
  }

  at(index: number): string | undefined {
    return this.tree.at(index);
  }

  slice(start?: number, end?: number): string[] {
    return this.tree.slice(start, end);
  }

  insertAt(index: number, item: string): void {
    this.tree.insertAt(index, item);
    this.bytes += item.length;
  }

  /** `index` is less than `size`. */
  removeAt(index: number): string {
    const item = this.tree.at(index) as string;
    this.tree.removeAt(index);
    this.bytes -= item.length;
    return item;
  }

  push(end: End, item: string): void {
    this.insertAt(end === 'left' ? 0 : this.size, item);
  }

  pop(end: End): string {
    return this.removeAt(end === 'left' ? 0 : this.size - 1);
  }
}

export interface Scored {
  readonly member: string;
  readonly score: number;
}

export class SortedSet extends Dict<number> {
  readonly type = 'zset';
  bytes = 0;
  /** By score, then by member. */
  readonly order = new RankTree<Scored>();

  rankOf(member: string, score: number): number {
    return this.order.rank((item) => item.score < score || (item.score === score && item.member < member));
  }

  override set(member: string, score: number): boolean {
    const before = this.get(member);
    if (before === undefined) this.bytes += member.length;
    else this.order.removeAt(this.rankOf(member, before));
    this.order.insertAt(this.rankOf(member, score), { member, score });
    return super.set(member, score);
  }

  override delete(member: string): boolean {
    const score = this.get(member);
    if (score === undefined) return false;
    this.order.removeAt(this.rankOf(member, score));
    this.bytes -= member.length;
    return super.delete(member);
  }
}

export type Members = Hash | MemberSet | SortedSet;
