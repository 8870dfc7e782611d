/**
 * Reports failures on stderr while the search runs, and keeps their repros up to date. The first failure of a check is
 * announced before it is shrunk. A later one may be a duplicate, which only shrinking shows.
 */
import type { Finding } from '../../../sim/index.ts';
import { groupKeysOf } from '../../../sim/search/results/summary.ts';
import { alsoFoundText, foundText, shrunkText } from '../../../reports/search/early-text.ts';
import type { Terminal } from '../../host/terminal.ts';
import { paintFor } from '../../run/reporters.ts';
import { failureKey, type Failure, type InvestigationNote } from '../base/search-task.ts';

export class EarlyReport {
  private readonly terminal: Terminal;
  private readonly save: (finding: Finding) => string;
  /** The best example of each announced failure. */
  private readonly announced = new Map<string, Finding>();
  private readonly groupKeys = new Set<string>();

  /** `save` writes a finding's repro, and returns its replay command. */
  constructor(terminal: Terminal, save: (finding: Finding) => string) {
    this.terminal = terminal;
    this.save = save;
  }

  /** Reports news about the first failure of a check. After its first reduction, only the progress line follows it. */
  note(failure: Failure, { best }: InvestigationNote): void {
    const key = failureKey(failure);
    const paint = paintFor(this.terminal.errColour);
    const before = this.announced.get(key);
    if (best === undefined) return;
    this.announced.set(key, best);
    const replayCommand = this.save(best);
    if (before === undefined) this.terminal.err(foundText({ finding: best, replayCommand }, paint));
    else if (before.schedule.length >= best.drawn.length && best.schedule.length < best.drawn.length)
      this.terminal.err(shrunkText(best, paint));
  }

  /** Announces an investigated failure, unless it is a duplicate or has been announced. */
  settle(finding: Finding): void {
    const key = failureKey(finding);
    const groupKeys = groupKeysOf(finding);
    const isNew = !groupKeys.some((one) => this.groupKeys.has(one)) && !this.announced.has(key);
    for (const one of groupKeys) this.groupKeys.add(one);
    if (!isNew) return;
    this.terminal.err(alsoFoundText({ finding, replayCommand: this.save(finding) }, paintFor(this.terminal.errColour)));
  }
}
