/** Makes span ids unique within each trace, in one file or across several. */
import type { Span } from '../base/span.ts';
import { counted } from '../../sim/base/text.ts';

export interface Recording {
  readonly spans: Span[];
  readonly warnings: string[];
}

const keyOf = (trace: string, id: string): string => `${trace} ${id}`;

/** Copies of a span may differ in their times, because Jaeger corrects clock skew when it exports them. */
const identityOf = (span: Span): string => `${span.kind} ${span.service} ${span.instance}`;

const isReceiver = (span: Span): boolean => span.kind === 'server' || span.kind === 'consumer';
const isSender = (span: Span): boolean => span.kind === 'client' || span.kind === 'producer';

/**
 * Drops repeated spans, and gives new ids to different spans with the same id. In Zipkin, a client and its server share
 * an id: the server becomes the client's child, and takes over the children in its own service.
 */
export function mergeSpans(all: readonly Span[], prefix: string): Recording {
  const spans: Span[] = [];
  const firsts = new Map<string, number>();
  /** The positions of the different spans that share an id. */
  const groups = new Map<string, Map<string, number>>();
  let conflicts = 0;
  for (const span of all) {
    const key = keyOf(span.trace, span.id);
    const first = firsts.get(key);
    if (first === undefined) firsts.set(key, spans.length);
    else {
      const other = spans[first] as Span;
      const group = groups.get(key) ?? new Map([[identityOf(other), first]]);
      const isSame = other.kind === span.kind && other.service === span.service && other.start === span.start;
      const copy = isSame ? other : spans[group.get(identityOf(span)) ?? spans.length];
      if (copy !== undefined) {
        if (copy.name !== span.name || Math.abs(copy.end - copy.start - (span.end - span.start)) > 1) conflicts++;
        continue;
      }
      groups.set(key, group.set(identityOf(span), spans.length));
    }
    spans.push(span);
  }
  if (groups.size > 0) splitSharedIds(spans, groups);
  // A file may repeat one half of a pair that was already split in another file.
  const unique = groups.size > 0 ? withoutRepeatedIds(spans) : spans;
  const repeated = all.length - unique.length - conflicts;
  const warnings: string[] = [];
  if (repeated > 0) warnings.push(`${prefix}Ignored ${counted(repeated, 'duplicate span')}.`);
  if (conflicts > 0)
    warnings.push(
      `${prefix}Skipped ${counted(conflicts, 'span')} with the id of an earlier one, but another name or duration.`,
    );
  return { spans: unique, warnings };
}

function splitSharedIds(spans: Span[], groups: Map<string, Map<string, number>>): void {
  /** The new id of a parent, by its old id and the process or service of the child. */
  const parents = new Map<string, string>();
  const moved = new Set<number>();
  for (const [key, group] of groups) {
    const members = [...group.values()].map((index) => ({ index, span: spans[index] as Span }));
    const owner = members.find(({ span }) => isSender(span)) ?? (members[0] as (typeof members)[number]);
    for (const { index, span } of members) {
      if (index === owner.index) continue;
      const id = `${span.id}/${identityOf(span)}`;
      const isCalled = isSender(owner.span) && isReceiver(span);
      spans[index] = { ...span, id, parent: isCalled ? span.id : span.parent };
      if (isCalled) moved.add(index);
      if (!isCalled && span.service === owner.span.service) continue;
      parents.set(`${key} ${span.service} ${span.instance}`, id);
      parents.set(`${key} ${span.service}`, id);
      // A child in a third service was called by the server, whose client span is missing.
      if (isCalled) parents.set(key, id);
    }
    const own = `${key} ${owner.span.service}`;
    if (!parents.has(own)) parents.set(own, owner.span.id);
  }
  for (const [index, span] of spans.entries()) {
    if (span.parent === undefined || moved.has(index)) continue;
    const key = keyOf(span.trace, span.parent);
    if (!groups.has(key)) continue;
    const service = `${key} ${span.service}`;
    const parent = parents.get(`${service} ${span.instance}`) ?? parents.get(service) ?? parents.get(key);
    if (parent !== undefined && parent !== span.id) spans[index] = { ...span, parent };
  }
}

function withoutRepeatedIds(spans: readonly Span[]): Span[] {
  const seen = new Set<string>();
  return spans.filter(({ trace, id }) => seen.size < seen.add(keyOf(trace, id)).size);
}
