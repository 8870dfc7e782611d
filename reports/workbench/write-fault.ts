/** Inserts faults into the text of a YAML design and leaves the rest of the text unchanged. */
import { conditionsOf } from '../../sim/base/run-seed.ts';
import { durationText } from '../../sim/base/time.ts';
import type { Design } from '../../design/core/design.ts';
import type { FoundFault } from './messages.ts';

/** Replaces the characters from `from` up to `until` with `text`. */
export interface Edit {
  readonly from: number;
  readonly until: number;
  readonly text: string;
}

const faultText = ({ kind, on, at, for: lasts, by }: FoundFault): string =>
  `{ ${kind}: ${on}, ${by === undefined ? '' : `by: ${by}, `}at: ${durationText(at)}, for: ${durationText(lasts)} }`;

/** Returns the offset of each line, followed by the length of the text. */
function linesOf(text: string): readonly number[] {
  const starts = [0];
  for (let i = text.indexOf('\n'); i >= 0; i = text.indexOf('\n', i + 1)) starts.push(i + 1);
  return text.endsWith('\n') ? starts : [...starts, text.length];
}

const startOf = (lines: readonly number[], line: number): number =>
  lines[Math.min(line, lines.length) - 1] ?? (lines.at(-1) as number);

/** Returns an edit that adds a fault to the existing ones. `design` must have been parsed from this text. */
export function withFault(text: string, design: Design, fault: FoundFault): Edit {
  const lines = linesOf(text);
  const last = design.places[`faults.${design.faults.length - 1}`];
  if (last === undefined) return withFaults(text, design, [fault]);
  const before = text.slice(startOf(lines, last.line), startOf(lines, last.line) + last.column - 1);
  if (/^\s*- +$/.test(before)) return insertAfter(text, lines, last.until, `${before}${faultText(fault)}\n`);
  // The list is in flow style, so insert the fault before the first item.
  const first = design.places['faults.0'] ?? last;
  const at = startOf(lines, first.line) + first.column - 1;
  return { from: at, until: at, text: `${faultText(fault)}, ` };
}

/** Returns an edit that replaces all existing faults with these. */
export function withFaults(text: string, { places }: Design, faults: readonly FoundFault[]): Edit {
  const lines = linesOf(text);
  const section = `faults:\n${faults.map((fault) => `  - ${faultText(fault)}\n`).join('')}`;
  const there = places['faults'];
  if (there !== undefined)
    return { from: startOf(lines, there.line), until: startOf(lines, there.until + 1), text: section };
  const next = places['promises'] ?? places['expect'];
  if (next === undefined) return insertAfter(text, lines, lines.length, `\n${section}`);
  const at = startOf(lines, next.line);
  return { from: at, until: at, text: `${section}\n` };
}

/** Like `withFaults`, and also sets the seed, if one is given. */
export function withFinding(
  text: string,
  design: Design,
  faults: readonly FoundFault[],
  seed: string | undefined,
): Edit {
  const edit = withFaults(text, design, faults);
  if (seed === undefined) return edit;
  const note = conditionsOf(seed).extension === undefined ? '' : ' # The ending adds time for recovery to the run';
  const line = `seed: ${JSON.stringify(seed)}${note}\n`;
  const there = design.places['seed'];
  if (there === undefined) return { ...edit, text: edit.text.replace('faults:', (key) => `${line}${key}`) };
  const lines = linesOf(text);
  const own = { from: startOf(lines, there.line), until: startOf(lines, there.until + 1), text: line };
  const [first, last] = own.from < edit.from ? [own, edit] : [edit, own];
  return { from: first.from, until: last.until, text: first.text + text.slice(first.until, last.from) + last.text };
}

function insertAfter(text: string, lines: readonly number[], line: number, added: string): Edit {
  const at = startOf(lines, line + 1);
  const isOpen = at === text.length && text !== '' && !text.endsWith('\n');
  return { from: at, until: at, text: isOpen ? `\n${added}` : added };
}
