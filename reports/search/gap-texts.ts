/** Formats the coverage gaps of a search: the kinds of fault that never affected a component. */
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { untested } from '../model/report.ts';
import type { UnexercisedCell } from '../../sim/search/coverage/coverage.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';
import { counted } from '../../explain/base/quantity.ts';
import { faultNoun, targetText } from './finding-text.ts';

const NOT_RUNNING: ReadonlySet<string> = new Set(['crashed', 'restarting', 'gone', 'ended']);
/** The other families affect custom nodes only through an API, such as a disk. The lines that never ran show those gaps. */
const AFFECT_ANY_CODE: ReadonlySet<string> = new Set(['crash', 'pause', 'partition']);
/** The room for named gaps in the line of the terminal, in characters. */
const LINE_WIDTH = 48;

/** Joins alternatives: `a, b or c`. */
const anyOf = (words: readonly string[]): string =>
  words.length > 1 ? `${words.slice(0, -1).join(', ')} or ${words.at(-1)}` : words.join('');

interface Gap {
  readonly fault: string;
  readonly family: string;
  /** Whether the nodes run the user's code. */
  readonly isCustom: boolean;
  /** The component, or else the role. */
  readonly subject: string;
  /** A component, or else the nodes of a role. Its phases follow if the fault affected it in others: `db (while primary)`. */
  readonly target: string;
}

function gapsOf({ gaps, strategy, coverage, components = {} }: SearchSummary): readonly Gap[] {
  // A systematic search is measured by its calls.
  if (strategy === 'systematic') return [];
  const isCustom = (role: string): boolean => Object.hasOwn(coverage.handlers ?? {}, role);
  const running = gaps.cells.filter(
    ({ family, role, phase }) => !NOT_RUNNING.has(phase) && (!isCustom(role) || AFFECT_ANY_CODE.has(family)),
  );
  return [...Map.groupBy(running, ({ family, role }) => `${family} ${role}`).values()].flatMap((cells) => {
    const { family, role } = cells[0] as UnexercisedCell;
    const observed = Object.keys(coverage.phases[role] ?? {}).filter((phase) => !NOT_RUNNING.has(phase));
    const phases = new Set(cells.map((cell) => (targetText(cell) === role ? 'running' : cell.phase)));
    const when = cells.length < observed.length ? ` (while ${anyOf([...phases])})` : '';
    const names = Object.hasOwn(components, role) ? components[role] : undefined;
    return (names ?? [role]).map((subject) => ({
      family,
      subject,
      isCustom: isCustom(role),
      fault: faultNoun(family),
      target: `${subject}${names ? '' : ' nodes'}${when}`,
    }));
  });
}

export const untestedFaults = (summary: SearchSummary): Warning[] =>
  gapsOf(summary).map(({ family, subject, fault, target }) =>
    untested(`no-${family}-fault`, subject, `no ${fault} fault on ${target}`),
  );

/** Lists all gaps: `db (while primary): no crash or pause fault`. */
export const gapTexts = (summary: SearchSummary): string[] =>
  [...Map.groupBy(gapsOf(summary), ({ target }) => target)].map(
    ([target, own]) => `${target}: no ${anyOf(own.map(({ fault }) => fault))} fault`,
  );

/** Names as many gaps as fit into one line, crashes first, and counts the others. Returns no line if there is no gap. */
export function gapLine(summary: SearchSummary, of: 'all' | 'custom nodes' | 'models' = 'all'): string[] {
  const gaps = gapsOf(summary).filter(({ isCustom }) => of === 'all' || isCustom === (of === 'custom nodes'));
  const textOf = (some: readonly Gap[]): string =>
    [...Map.groupBy(some, ({ fault }) => fault)]
      .map(([fault, own]) => `${fault} of ${own.map(({ target }) => target).join(', ')}`)
      .join('; ');
  let shown = 1;
  while (shown < gaps.length && textOf(gaps.slice(0, shown + 1)).length <= LINE_WIDTH) shown++;
  const rest = gaps.length > shown ? ` (${counted(gaps.length - shown, 'more gap')} in the search report)` : '';
  return gaps.length === 0 ? [] : [textOf(gaps.slice(0, shown)) + rest];
}
