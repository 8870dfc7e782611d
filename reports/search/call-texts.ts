/** Lists the calls that a systematic search has failed, and in which ways. */
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { CallCoverage, CallFailure, CallResult } from '../../sim/search/coverage/call-coverage.ts';
import { counted } from '../../explain/base/quantity.ts';
import { caveatBlock, plainSection, tableBlock, untested, type Section } from '../model/report.ts';
import { firstLines } from './brief-lists.ts';

const HEADS: Readonly<Record<CallFailure, string>> = {
  unanswered: 'unanswered',
  'crash-before-response': 'crash before response',
  'crash-after-response': 'crash after response',
  refused: 'refused',
  'timed-out': 'timed out',
  unreachable: 'unreachable',
  'callee-crash': 'callee crash',
  'applied-late': 'applied late',
};

const WAYS = Object.keys(HEADS) as readonly CallFailure[];

const REASONS: Readonly<Record<string, string>> = {
  'not run': 'not run: the search ended first, or another shard has the schedule',
  'no effect': 'the fault had no effect',
  undecided: 'the run had no verdict',
};

const CALL_HEADS: readonly string[] = ['call', ...WAYS.map((way) => HEADS[way])];

const resultsOf = ({ failures }: CallCoverage): readonly CallResult[] =>
  WAYS.map((way) => failures[way] ?? { status: 'not run' });

const isCovered = ({ status }: CallResult): boolean => status === 'held' || status === 'violated';

const callText = ({ caller, callee, name }: CallCoverage): string => `${caller} → ${callee}: ${name}`;

/** Formats the totals: `23 of 30 failures covered (5 calls in 6 ways)`. */
function callTotalsText(calls: readonly CallCoverage[]): string {
  if (calls.length === 0) return 'no calls were seen';
  const results = calls.flatMap(resultsOf);
  const covered = results.filter(isCovered).length;
  return `${covered} of ${results.length} failures covered (${counted(calls.length, 'call')} in ${WAYS.length} ways)`;
}

/** Returns the rows below CALL_HEADS. `withNotes` adds the details of faults. */
const callRows = (calls: readonly CallCoverage[], withNotes: boolean): string[][] =>
  calls.map((call) => [
    callText(call),
    ...resultsOf(call).map((result) =>
      withNotes && isCovered(result) && result.note !== undefined ? `${result.status} (${result.note})` : result.status,
    ),
  ]);

const reasonOf = ({ status, note }: CallResult): string => REASONS[status] ?? `skipped: ${note}`;

/** The subject is the call, with its ways unless the reason applies to all. */
export const untestedCalls = (calls: readonly CallCoverage[]): readonly Warning[] =>
  calls.flatMap((call) => {
    const open = resultsOf(call).flatMap((result, i) =>
      isCovered(result) ? [] : { ...result, way: CALL_HEADS[i + 1] },
    );
    return [...Map.groupBy(open, reasonOf)].map(([reason, some]) => {
      const ways = some.length === WAYS.length ? '' : ` [${some.map(({ way }) => way).join(', ')}]`;
      return untested(some[0]?.code ?? 'call-not-failed', callText(call) + ways, reason);
    });
  });

const MAX_CALLS = 40;
const MARKS: Readonly<Record<string, string>> = { held: '✓', violated: '✗', undecided: '?' };

/** Shows each call with a mark for each way, the violated ones first. */
function markLines(calls: readonly CallCoverage[]): readonly string[] {
  const rows = callRows(calls, false).sort((a, b) => Number(b.includes('violated')) - Number(a.includes('violated')));
  const legend = CALL_HEADS.slice(1).map((head, i) => `${i + 1} ${head}`);
  const lines = rows.map(
    ([call, ...statuses]) => `${statuses.map((status) => MARKS[status] ?? '-').join(' ')}  ${call}`,
  );
  const numbers = legend.map((_, i) => i + 1).join(' ');
  return [
    legend.slice(0, 4).join(', '),
    legend.slice(4).join(', '),
    numbers,
    ...firstLines(lines, MAX_CALLS, 'more calls in the report'),
  ];
}

export function callSection(calls: readonly CallCoverage[]): Section {
  const uncovered = [...Map.groupBy(untestedCalls(calls), ({ message }) => message)].map(([reason, some]) => {
    const all = some.map(({ subject }) => subject).join('; ');
    return caveatBlock('', `${reason}: ${all}`, [
      `${reason} (${some.length > 2 ? counted(some.length, 'call') : all})`,
    ]);
  });
  const marks = { ...tableBlock(CALL_HEADS, callRows(calls, true)), brief: calls.length > 0 ? markLines(calls) : [] };
  return { ...plainSection('calls', marks, ...uncovered), remarks: [callTotalsText(calls)] };
}
