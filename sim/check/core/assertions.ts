/** The outcomes of the calls of `orrery/assert` in one run. Their names are known only once they have run. */
import { Attachment } from '../../base/attachment.ts';
import { builtInTypeOf } from '../../base/values/kinds.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { isObject } from '../../base/objects.ts';
import { truncate } from '../../base/text.ts';
import { instantText, type Micros } from '../../base/time.ts';
import { nodeModule } from '../../world/host/calls.ts';
import type { World } from '../../world/world.ts';
import type { Verdict } from './verdict.ts';

/** The maximum number of different assertions in a run. It bounds memory if messages contain data. */
const MAX_ASSERTIONS = 1000;
const MAX_DETAILS = 400;
const VALID = 'assertions are valid';

interface AssertionResults {
  readonly verdicts: readonly Verdict[];
  /** The `sometimes` assertions that were only false. One run need not meet them, so they have no verdict. */
  readonly unmet: readonly { readonly check: string; readonly id: string; readonly unmet: true }[];
}

/** The arguments with which `orrery/assert` calls the global `orrery.assert`. */
export type Assertion = [kind: string, condition: unknown, message: unknown, details?: unknown];

/** The code that has called an assertion. */
export interface Asserter {
  /** Undefined for the code of the scenario, such as `build` or a check. */
  readonly node: string | undefined;
  /** Called only for a violation or a mistake. `report` is called if the violation is the first of its check. */
  locate(check: string): { readonly place: string | undefined; readonly report?: (() => void) | undefined };
  /** Runs `effect` when the call becomes visible outside the node. */
  out(effect: () => void): void;
}

interface Entry {
  readonly kind: 'always' | 'sometimes';
  passes: number;
  firstPassAt?: Micros;
  failure?: Pick<Verdict, 'status' | 'message' | 'witness'>;
}

/** It is outside node state, so it survives crashes. */
class AssertionLog {
  private readonly world: World;
  private readonly entries = new Map<string, Entry>();

  constructor(world: World) {
    this.world = world;
  }

  record(asserter: Asserter, [kind, condition, message, details]: Assertion): void {
    const { node } = asserter;
    const check = typeof message === 'string' ? `${kind}: ${message}` : '';
    const mistake = mistakeIn(condition, message, this.entries.size < MAX_ASSERTIONS || this.entries.has(check));
    if (this.hasFailed(mistake === undefined ? check : VALID)) return;
    if (mistake === undefined && (condition || kind === 'sometimes'))
      return asserter.out(() =>
        this.evaluated(check, kind === 'sometimes' ? kind : 'always', node, Boolean(condition)),
      );
    const { place, report } = asserter.locate(check);
    const call = `${kind}()${place === undefined ? '' : ` in ${place}`}`;
    if (mistake !== undefined) {
      const text = `${call}${node === undefined ? '' : ` on ${node}`} ${mistake}`;
      this.entryOf(VALID, 'always').failure = { status: 'undecided', message: text };
      return;
    }
    const suffix = details === undefined ? '' : `, with ${formatValue(details)}`;
    asserter.out(() => {
      if (this.hasFailed(check)) return;
      report?.();
      this.violated(check, node, `${kind === 'always' ? 'failed' : 'reached'} ${call}${suffix}`);
    });
  }

  results(): AssertionResults {
    const verdicts: Verdict[] = [];
    const unmet: AssertionResults['unmet'][number][] = [];
    for (const check of [...this.entries.keys()].sort()) {
      const { kind, passes, firstPassAt = 0, failure } = this.entries.get(check) as Entry;
      const message = `true ${passes === 1 ? 'once,' : `${passes} times, first`} at ${instantText(firstPassAt)}`;
      if (passes === 0 && failure === undefined) unmet.push({ check, id: check, unmet: true });
      else verdicts.push({ check, id: check, kind, status: 'held', message, ...failure });
    }
    return { verdicts, unmet };
  }

  private hasFailed(check: string): boolean {
    return this.entries.get(check)?.failure !== undefined;
  }

  /** Records an evaluation that is no violation. The first true one is a step, at which a search can aim faults. */
  private evaluated(check: string, kind: Entry['kind'], node: string | undefined, isTrue: boolean): void {
    const { world } = this;
    const entry = this.entryOf(check, kind);
    if (!isTrue || entry.passes++ > 0) return;
    entry.firstPassAt = world.now;
    if (node !== undefined) world.steps?.note(world.named(node), 'reaches', check);
  }

  private violated(check: string, node: string | undefined, text: string): void {
    const at = this.world.now;
    const sentence = `at ${instantText(at)}, ${node ?? 'the scenario'} ${text}`;
    // With a fixed kind, violations that differ only in their details count as the same failure.
    const facts = { kind: 'assertion' };
    const witness = { sentence, at, operations: [], nodes: node === undefined ? [] : [node], facts };
    this.entryOf(check, 'always').failure = { status: 'violated', message: sentence, witness };
  }

  private entryOf(check: string, kind: Entry['kind']): Entry {
    return this.entries.getOrInsertComputed(check, () => ({ kind, passes: 0 }));
  }
}

function mistakeIn(condition: unknown, message: unknown, hasRoom: boolean): string | undefined {
  if (typeof message !== 'string' || message === '')
    return `got the message ${formatValue(message)}. Pass a non-empty string, after the condition if there is one`;
  if (typeof condition === 'function') return 'got a function as its condition. Call it, and pass the result';
  if (isObject(condition) && builtInTypeOf(condition) === 'Promise')
    return 'got a promise as its condition. Await it, and pass the result';
  return hasRoom ? undefined : `exceeds ${MAX_ASSERTIONS} different messages. Use a constant message, without values`;
}

/** Returns one line, without the stack traces of errors. A browser has no `inspect`. */
export function formatValue(value: unknown): string {
  const util = nodeModule('node:util');
  const text = (util?.inspect(value, { customInspect: false, depth: 4 }) ?? canonicalJson(value))
    .replaceAll(/\n +at .*?(?=(,| \{)?$)/gm, '')
    .replaceAll(/\n */g, ' ');
  return truncate(text, MAX_DETAILS, MAX_DETAILS);
}

const logs = new Attachment<object, AssertionLog>();

/** Returns the log of a run, which is identified by its world. */
export const assertionLogOf = (run: object): AssertionLog =>
  logs.getOrInsertComputed(run, () => new AssertionLog(run as World));

export const assertionsIn = (world: World): AssertionResults =>
  logs.get(world)?.results() ?? { verdicts: [], unmet: [] };

/** Whether a check's name is that of an assertion, which a run that does not reach it cannot know. */
export const isAssertionName = (name: string): boolean => /^(always|sometimes|unreachable): /.test(name);
