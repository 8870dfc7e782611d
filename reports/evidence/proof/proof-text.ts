/** Formats the proof of an experiment's finding for the terminal, in about 14 lines. */
import type { EvidenceEvent, EvidenceLane, EvidenceProof } from '../../../sim/run/evidence.ts';
import { shorten } from '../../base/shorten.ts';
import { wrap } from '../../base/wrap.ts';
import { locationOf } from '../excerpts.ts';
import { capitalised, differencesOf, ignoreSetting, senderText, VALUE_LABELS } from './outcome-text.ts';
import { briefStatement, briefValues } from './statement-text.ts';

type Block = readonly [label: string, lines: readonly string[]];

const MAX_LINES = 14;
const MIN_CALLS = 5;
const MAX_DIFFERENCES = 3;
const WIDTH = 106;
const TEXT_WIDTH = 60;
const VALUE_WIDTH = 32;
const PLACE_WIDTH = 44;

export function proofBlocks(events: readonly EvidenceEvent[], proof: EvidenceProof): readonly Block[] {
  const { experiment, lanes, account } = proof;
  const setting = ignoreSetting(proof);
  const before: readonly Block[] = [
    ['requests', lanes.flatMap(requestLine)],
    ['fault', experiment.oracle === 'fault' ? wrap(account.join(' '), WIDTH) : []],
  ];
  const after: readonly Block[] = [
    ['differs', differenceLines(proof)],
    ['fix', wrap(`${capitalised(experiment.diagnosis)}. ${experiment.remedy}`, WIDTH)],
    ['ignore', setting ? [`if this is intended, add ${setting.place}:  ${setting.line}`] : []],
  ];
  const room = Math.max(MIN_CALLS, MAX_LINES - [...before, ...after].flatMap(([, lines]) => lines).length);
  return [...before, ['order', orderLines(events, room)], ...after];
}

function requestLine({ label, machine, request }: EvidenceLane): readonly string[] {
  if (request === undefined) return [];
  const { text, status = 'no response', user } = request;
  return [`${label}  ${shorten(text, TEXT_WIDTH)}  → ${status}  (${senderText(user, machine)})`];
}

function orderLines(events: readonly EvidenceEvent[], room: number): readonly string[] {
  const heaviest = events
    .filter(({ weight = 0 }) => weight > 0)
    .sort((a, b) => (b.weight ?? 0) - (a.weight ?? 0))
    .slice(0, room);
  const rows = events
    .filter((event) => heaviest.includes(event))
    .map(({ lane = '', text, outcome, isBad, frames = [], marks = [], notes = [] }) => {
      const result =
        outcome === undefined || outcome === text.toUpperCase() ? '' : shorten(briefValues(outcome), VALUE_WIDTH);
      const remarks = [...marks, ...notes];
      const call = [
        briefStatement(text, TEXT_WIDTH),
        ...(result === '' ? [] : [`${isBad ? '✗' : '→'} ${result}`]),
        ...(remarks.length === 0 ? [] : [`◀ ${remarks.join(', ')}`]),
      ];
      return { lane, place: frames[0] ? locationOf(frames[0]) : '', call: call.join('  ') };
    });
  const laneWidth = Math.max(...rows.map(({ lane }) => lane.length));
  const placeWidth = Math.max(...rows.map(({ place }) => place.length));
  return rows.map(({ lane, place, call }) =>
    [lane.padEnd(laneWidth), place.padEnd(placeWidth), call].filter((cell) => cell !== '').join('  '),
  );
}

function differenceLines(proof: EvidenceProof): readonly string[] {
  const [actualLabel, expectedLabel] = VALUE_LABELS[proof.experiment.oracle];
  const prefix = proof.experiment.oracle === 'cache' ? `${actualLabel} ` : '';
  const lines = differencesOf(proof).map(({ name, place, actual, expected }) => {
    const subject = place === '' ? name : `${name} (${shorten(briefValues(place), PLACE_WIDTH)})`;
    return `${subject}: ${prefix}${shorten(actual, VALUE_WIDTH)}; ${expectedLabel} ${shorten(expected, VALUE_WIDTH)}`;
  });
  const hidden = lines.length - MAX_DIFFERENCES;
  return lines
    .slice(0, MAX_DIFFERENCES)
    .map((line, i) => (hidden > 0 && i === MAX_DIFFERENCES - 1 ? `${line}  (and ${hidden} more)` : line));
}
