/** Formats the proof of an experiment's finding for the terminal, in about 14 lines. */
import { truncate } from '../../sim/base/text.ts';
import type { EvidenceEvent, EvidenceLane, EvidenceProof } from '../../sim/run/evidence.ts';
import type { DifferingCell } from '../../sim/world/clients/experiment.ts';
import { shorten } from '../../explain/base/shorten.ts';
import { wrap } from '../base/wrap.ts';
import { locationOf } from '../../explain/base/source-location.ts';
import {
  capitalised,
  COMBINATION_NOTE,
  differencesOf,
  isOnlyCombination,
  senderText,
  valueLabelsOf,
} from './proof-outcome.ts';
import { briefRows, briefStatement, briefValues } from '../../explain/proof/statement-text.ts';

type Block = readonly [label: string, lines: readonly string[]];

const MAX_LINES = 14;
const MIN_CALLS = 5;
const MAX_DIFFERENCES = 3;
const WIDTH = 106;
const TEXT_WIDTH = 76;
const VALUE_WIDTH = 44;
const MIN_RESULT_WIDTH = 24;
const PLACE_WIDTH = 44;
/** These results only say that a call has worked. */
const ROUTINE = /^(?:BEGIN|COMMIT|ROLLBACK|OK|(?:UPDATE|DELETE|INSERT 0) 1)$/;

export function proofBlocks(events: readonly EvidenceEvent[], proof: EvidenceProof): readonly Block[] {
  const { experiment, lanes, account } = proof;
  const before: readonly Block[] = [
    ['requests', lanes.flatMap(requestLine)],
    ['fault', experiment.oracle === 'fault' ? wrap(account.join(' '), WIDTH) : []],
  ];
  const after: readonly Block[] = [
    ['differs', [...differenceLines(proof), ...(isOnlyCombination(experiment) ? [COMBINATION_NOTE] : [])]],
    ['fix', wrap(`${capitalised(experiment.diagnosis)}. ${experiment.remedy}`, WIDTH)],
  ];
  const room = Math.max(MIN_CALLS, MAX_LINES - [...before, ...after].flatMap(([, lines]) => lines).length);
  return [...before, ['order', orderLines(events, room, experiment.cells)], ...after];
}

function requestLine({ label, machine, request }: EvidenceLane): readonly string[] {
  if (request === undefined) return [];
  const { text, status = 'no response', user } = request;
  return [`${label}  ${shorten(text, TEXT_WIDTH)}  → ${status}  (${senderText(user, machine)})`];
}

function orderLines(
  events: readonly EvidenceEvent[],
  room: number,
  cells: readonly DifferingCell[],
): readonly string[] {
  const heaviest = events
    .filter(({ weight = 0 }) => weight > 0)
    .sort((a, b) => (b.weight ?? 0) - (a.weight ?? 0))
    .slice(0, room);
  const lines = events
    .filter((event) => heaviest.includes(event))
    .map(({ lane = '', text, outcome, isBad, isConnectionLost, frames = [], marks = [], notes = [] }) => {
      const isShown = outcome !== undefined && !ROUTINE.test(outcome) && !(marks.length > 0 && isConnectionLost);
      const statement = briefStatement(text, TEXT_WIDTH, cells);
      const spare = Math.max(MIN_RESULT_WIDTH, TEXT_WIDTH - statement.length);
      const rows = isShown ? briefRows(outcome, text, spare, cells) : '';
      const isReduced = isShown && rows !== briefValues(outcome);
      const result = truncate(rows, isReduced ? Math.max(spare, VALUE_WIDTH) : spare);
      const remarks = [...marks, ...notes];
      const call = [
        statement,
        ...(result === '' ? [] : [`${isBad ? '✗' : '→'} ${result}`]),
        ...(remarks.length === 0 ? [] : [`◀ ${remarks.join(', ')}`]),
      ];
      return { lane, place: frames[0] ? locationOf(frames[0]) : '', call: call.join('  ') };
    });
  const laneWidth = Math.max(...lines.map(({ lane }) => lane.length));
  const placeWidth = Math.max(...lines.map(({ place }) => place.length));
  return lines.map(({ lane, place, call }) =>
    [lane.padEnd(laneWidth), place.padEnd(placeWidth), call].filter((cell) => cell !== '').join('  '),
  );
}

function differenceLines(proof: EvidenceProof): readonly string[] {
  const [actualLabel, expectedLabel] = valueLabelsOf(proof.experiment);
  const prefix = proof.experiment.oracle === 'cache' ? `${actualLabel} ` : '';
  const lines = differencesOf(proof).map(({ name, place, actual, expected }) => {
    const subject = place === '' ? name : `${name} (${truncate(briefValues(place), PLACE_WIDTH)})`;
    return `${subject}: ${prefix}${shorten(actual, VALUE_WIDTH)}; ${expectedLabel} ${shorten(expected, VALUE_WIDTH)}`;
  });
  const hidden = lines.length - MAX_DIFFERENCES;
  return lines
    .slice(0, MAX_DIFFERENCES)
    .map((line, i) => (hidden > 0 && i === MAX_DIFFERENCES - 1 ? `${line}  (and ${hidden} more)` : line));
}
