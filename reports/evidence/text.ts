/** Formats the evidence of a violation for the terminal: offending rows, events, source lines and the passing run. */
import { printable, untabbed } from '../../explain/base/printable.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import type { Evidence, EvidenceDifference, EvidenceEvent, EvidenceFrame } from '../../sim/run/evidence.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { shorten } from '../../explain/base/shorten.ts';
import { experimentOf } from '../../explain/facts/headline.ts';
import { locationOf } from '../../explain/base/source-location.ts';
import { excerptOf } from './excerpts.ts';
import { proofBlocks } from './proof-text.ts';
import { selectEvidence } from '../../explain/evidence/select.ts';
import { witnessTable } from '../services/witness-rows.ts';

/** A line of printable text. Only the first line of a block has a label. */
export type EvidenceLine = readonly [label: string, text: string];

const MAX_ROWS = 5;
const TEXT_WIDTH = 100;
/** The user's own statement can be the bug, so its first occurrence gets more room. */
const OWN_TEXT_WIDTH = 200;
const OUTCOME_WIDTH = 70;
const CODE_WIDTH = 150;
/** The number of lines of code on each side of the most relevant one. */
const CONTEXT = 3;
const MAX_OTHERS = 5;

export function evidenceLines(result: RunResult, verdict: Verdict | undefined): readonly EvidenceLine[] {
  const isComplete = result.evidence?.proof !== undefined || experimentOf(verdict) === undefined;
  const evidence = (isComplete ? result.evidence : undefined) ?? selectEvidence(result, verdict);
  if (evidence?.proof !== undefined)
    return proofBlocks(evidence.events, evidence.proof).flatMap(([label, lines]) => labelled(label, lines));
  return [
    ...labelled('rows', rowLines(verdict)),
    ...labelled('evidence', evidence ? eventLines(evidence) : []),
    ...labelled('differs', evidence?.difference ? differenceLines(evidence.difference) : []),
    ...labelled('source', evidence?.focus ? sourceLines(evidence.focus) : []),
    ...labelled('hint', failoverHints(verdict)),
    ...labelled('hint', [verdict?.witness?.exception ?? []].flat()),
    ...labelled('also', otherProblems(verdict)),
  ];
}

function otherProblems(verdict: Verdict | undefined): readonly string[] {
  const { others = [] } = verdict?.witness ?? {};
  const rest = others.length - MAX_OTHERS;
  return rest > 0 ? [...others.slice(0, MAX_OTHERS), `and ${counted(rest, 'more problem')}`] : others;
}

function failoverHints(verdict: Verdict | undefined): readonly string[] {
  const { by, failoverHint } = verdict?.witness?.lost ?? {};
  const isFailover = by !== undefined && (by.kind === 'failover' || by.successor !== undefined);
  return isFailover && failoverHint !== undefined ? [failoverHint] : [];
}

const labelled = (label: string, lines: readonly string[]): EvidenceLine[] =>
  lines.map((line, i) => [i === 0 ? label : '', printable(line)]);

function rowLines(verdict: Verdict | undefined): readonly string[] {
  const { header, rows, notes } = witnessTable(verdict?.witness, MAX_ROWS);
  if (rows.length === 0) return [];
  const cells = [header, ...rows].map((row) => row.map(printable));
  const widths = header.map((_, i) => Math.max(...cells.map((row) => row[i]?.length ?? 0)));
  const lines = cells.map((row) => row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join('  '));
  return [...lines.map((line) => line.trimEnd()), ...notes];
}

/** Returns a line with the code of each frame that is not yet in `printed`, and adds it there. */
const frameLines = (frames: readonly EvidenceFrame[], printed: Set<string>): string[] =>
  frames.flatMap((frame) => {
    const place = locationOf(frame);
    if (printed.has(place)) return [];
    printed.add(place);
    const code = frame.code?.lines[frame.line - frame.code.first] ?? '';
    return `at ${place}  ${shorten(untabbed(code).trim(), CODE_WIDTH)}`.trimEnd();
  });

function eventText({ kind, text, outcome, isBad }: EvidenceEvent, width: number): string {
  if (outcome !== undefined) return `${shorten(text, width)}  ${isBad ? '✗' : '→'} ${shorten(outcome, OUTCOME_WIDTH)}`;
  return (kind === 'output' ? 'prints: ' : '') + shorten(text, TEXT_WIDTH + OUTCOME_WIDTH);
}

function eventLines({ events, omitted }: Evidence): readonly string[] {
  const printed = new Set<string>();
  const timeWidth = Math.max(...events.map(({ at }) => instant(at).length));
  const width = Math.max(...events.map(({ where, kind }) => (where || kind).length));
  const lines = events.flatMap((event) => {
    const { at, where, kind, notes = [], frames = [] } = event;
    const known = frames
      .slice(0, 1)
      .map(locationOf)
      .filter((place) => printed.has(place));
    const isOwn = known.length === 0 && frames.length > 0 && frames.every((frame) => frame.package === undefined);
    const cells = [
      instant(at).padStart(timeWidth),
      (where || kind).padEnd(width),
      eventText(event, isOwn ? OWN_TEXT_WIDTH : TEXT_WIDTH),
    ];
    const details = [...(notes.length === 0 ? [] : [notes.join('; ')]), ...frameLines(frames, printed)];
    return [
      [...cells, ...known.map((place) => `at ${place}`)].join('  '),
      ...details.map((line) => ' '.repeat(timeWidth + 4) + line),
    ];
  });
  return omitted === 0 ? lines : [...lines, `and ${counted(omitted, 'more related call')}`];
}

function differenceLines(difference: EvidenceDifference): readonly string[] {
  const { title, shared, normally, here, skipped, frames = [] } = difference;
  const list = (steps: readonly string[]): string =>
    [...shared, ...(steps.length > 0 ? steps : ['nothing more'])].join(', ');
  const places =
    skipped === undefined || frames.length === 0
      ? []
      : [`not sent  ${skipped}`, ...frameLines(frames.slice(0, 2), new Set()).map((line) => `  ${line}`)];
  return [title, `normally  ${list(normally)}`, `here      ${list(here)}`, ...places];
}

function sourceLines(frame: EvidenceFrame): readonly string[] {
  const { location, lines } = excerptOf(frame);
  const width = String(frame.line + CONTEXT).length;
  const near = lines
    .filter(({ text, number }) => text !== '' && Math.abs(number - frame.line) <= CONTEXT)
    .map(
      ({ text, number, isMarked }) =>
        `${isMarked ? '>' : ' '} ${String(number).padStart(width)} | ${shorten(text, CODE_WIDTH)}`,
    );
  return [location, ...(near.length < 2 ? [] : near)];
}
