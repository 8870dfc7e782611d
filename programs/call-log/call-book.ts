/** Collects the calls and process events of a run, and turns them into plain data. */
import { truncate } from '../../sim/base/text.ts';
import type { StackFocus } from '../os/base/explained.ts';
import type { RecordedRequest, RunResult } from '../../sim/index.ts';
import type { CallLog, Origin, ProcessEvent, ProgramCall, SourceFrame } from '../../sim/trace/call-log.ts';
import { cached } from '../node/project/file-view.ts';
import type { Context } from './async-context.ts';
import { skipLibraries } from './libraries.ts';

type Draft<T> = { -readonly [K in keyof T]: T[K] };

export interface LoggedCall {
  readonly data: Draft<ProgramCall>;
  readonly cause: Pick<Context, 'operation' | 'parent' | 'activation'>;
  /** The package that made the call. */
  readonly issuer: string | undefined;
  /** The last time at which the caller read a part of the response, or learned of a failure. */
  noticedAt?: number;
  thrownAt?: number;
}

const MAX_CALLS = 50_000;
const MAX_EVENTS = 5_000;
const MAX_TEXT = 500;

export const loggedText = (text: string): string => truncate(text, MAX_TEXT, MAX_TEXT);

export const isUsers = (frame: SourceFrame): boolean => frame.package === undefined;

/** Whether a line only passes on a call whose name is in a variable, as in `return client[name](args)`. */
const callsByName = ({ excerpt, line }: SourceFrame): boolean =>
  /\breturn [\w.]+(?:\[\w+\]\(|\(\w*[nN]ame\w*, (?:\.{3})?args\))/.test(excerpt?.lines[line - excerpt.firstLine] ?? '');

/** Returns the nearest line of the user. Instead of a helper that sends what it is given, it returns the helper's caller. */
export function userFrameOf(frames: readonly SourceFrame[]): SourceFrame | undefined {
  return frames.find((frame, i) => {
    const caller = frames[i + 1];
    return isUsers(frame) && (frame.forwards === undefined || caller === undefined || !isUsers(caller));
  });
}

/**
 * Returns the line of the package that has issued a call. A package that starts with a function that it was given is a
 * wrapper such as `promisify`, unless no other package has called it: then it may be a library with its own wrapper.
 */
function packageFrameOf(frames: readonly SourceFrame[]): SourceFrame | undefined {
  const end = frames.findIndex(isUsers);
  const inner = end < 0 ? frames : frames.slice(0, end);
  const isInWrapper = (frame: SourceFrame): boolean =>
    inner.find((one) => one.package === frame.package)?.forwards === 'function';
  const own = inner.filter((frame) => frame.forwards !== 'function' && !callsByName(frame));
  return own.find((frame) => !isInWrapper(frame)) ?? own[0] ?? (end < 0 ? frames[0] : undefined);
}

export const onlyOf = <T>(list: readonly T[] | undefined): T | undefined => (list?.length === 1 ? list[0] : undefined);

export class CallBook {
  focus: StackFocus | undefined;
  /** The machine and the absolute path of each file that a program has changed. */
  readonly changedFiles: Set<string> = new Set();
  private calls: Draft<ProgramCall>[] = [];
  private readonly events: { readonly event: ProcessEvent; readonly suspect: LoggedCall | undefined }[] = [];
  private readonly frames: SourceFrame[] = [];
  private readonly indices = new Map<string, number>();
  private lastId = 0;
  private omitted = 0;

  indexOf(frame: SourceFrame): number {
    const key = `${frame.package}:${frame.file}:${frame.line}:${frame.column}`;
    return cached(this.indices, key, () => this.frames.push(frame) - 1);
  }

  nearestFrame({ userFrame, packageFrame }: Origin): SourceFrame | undefined {
    return this.frames[userFrame ?? packageFrame ?? -1];
  }

  /** The line of an error is the one that has thrown it, even in a helper. */
  originOf(context: Context, frames: readonly SourceFrame[] = context.stack?.frames ?? [], isThrown = false): Origin {
    const { operation, parent } = causeOf(context, frames);
    const user = isThrown ? frames.find(isUsers) : userFrameOf(frames);
    const issuer = packageFrameOf(frames);
    const previous = frames.length === 0 ? undefined : onlyOf(context.previous)?.data;
    const origin = {
      userFrame: user && this.indexOf(user),
      packageFrame: issuer && this.indexOf(issuer),
      stack: frames[0] && frames.map((frame) => this.indexOf(frame)),
      operation: operation?.id ?? parent?.data.operation,
      parent: parent?.data.id,
      previous: previous && (isRoutine(previous) ? previous.previous : previous.id),
    };
    return known(origin);
  }

  /** Creates a call, which is part of the log once it has been passed to `add`. */
  draft(fields: Omit<ProgramCall, 'id' | 'outcome'>, context: Context, frames?: readonly SourceFrame[]): LoggedCall {
    const data = { id: ++this.lastId, ...fields, outcome: 'unanswered' as const, ...this.originOf(context, frames) };
    const cause = causeOf(context, context.stack?.frames ?? []);
    if (cause.operation !== undefined && fields.kind === 'request') cause.operation.isUsed = true;
    return { data, cause, issuer: context.stack?.frames[0]?.package };
  }

  /** When the log is full, the oldest calls are dropped, and failed ones last. */
  add({ data }: LoggedCall): void {
    if (this.calls.push(data) <= MAX_CALLS) return;
    const kept = this.calls
      .filter(({ outcome }, i) => outcome !== 'answered' || i > MAX_CALLS / 4)
      .slice(-0.8 * MAX_CALLS);
    this.omitted += this.calls.length - kept.length;
    this.calls = kept;
  }

  /** `suspect` is the cause of the event, unless it turns out to have succeeded. */
  addEvent(event: ProcessEvent, suspect?: LoggedCall): void {
    if (this.events.length < MAX_EVENTS || event.message === undefined || event.kind === 'exit')
      this.events.push({ event, suspect });
  }

  finish({ serviceRequests }: RunResult): CallLog {
    const calls = this.calls.filter((call) => !isRoutine(call));
    addServiceTexts(calls, serviceRequests?.requests ?? []);
    const events = this.events.map(({ event, suspect }): ProcessEvent => {
      if (suspect === undefined || suspect.data.outcome === 'answered') return event;
      const { id, userFrame, packageFrame, stack } = suspect.data;
      // A network error has no frames of the program, so it gets those of its call.
      return { ...event, failedCall: id, ...(event.stack === undefined && known({ userFrame, packageFrame, stack })) };
    });
    return { calls: skipLibraries(calls, this.frames), omitted: this.omitted, events, frames: this.frames };
  }
}

const known = (origin: { readonly [K in keyof Origin]?: Origin[K] | undefined }): Origin =>
  Object.fromEntries(Object.entries(origin).filter(([, value]) => value !== undefined));

const isRoutine = ({ kind, outcome, access }: ProgramCall): boolean =>
  (kind === 'connect' || (kind === 'file' && access === undefined)) && outcome === 'answered';

function causeOf(
  { operation, parent, activation, isTentative }: Context,
  frames: readonly SourceFrame[],
): LoggedCall['cause'] {
  if (isTentative === true && !frames.some(isUsers)) return { activation };
  return {
    operation: operation?.isExact === true || operation?.isUsed === false ? operation : undefined,
    parent,
    activation,
  };
}

const verbOf = (text: string | undefined): string | undefined => /\w+/.exec(text ?? '')?.[0].toLowerCase();

/** A service describes its requests better than the bytes do. It handles those of one connection in order. */
function addServiceTexts(calls: readonly Draft<ProgramCall>[], requests: readonly RecordedRequest[]): void {
  const sessions = new Map<string, RecordedRequest[]>();
  for (const request of requests.toReversed())
    cached(sessions, `${request.node} ${request.session}`, () => []).push(request);
  for (const call of calls) {
    const { receivedAt, repliedAt = Infinity, name, text } = call;
    const left = sessions.get(`${call.to} ${call.session}`);
    const isTransaction = name.startsWith('EXEC ');
    if (isTransaction) call.text = name;
    if (left === undefined || receivedAt === undefined || name.includes(';')) continue;
    let queued: string[] | undefined;
    while (left.length > 0 && (left.at(-1) as RecordedRequest).at <= repliedAt) {
      const request = left.pop() as RecordedRequest;
      if (request.at < receivedAt || ![verbOf(name), verbOf(text)].includes(verbOf(request.text))) {
        if (request.text === 'MULTI') queued = [];
        else queued?.push(request.text);
        continue;
      }
      // The values of a Redis transaction are in the commands that it has queued.
      if (!isTransaction) call.text = request.text;
      else if (queued !== undefined) call.text = loggedText(`EXEC ${queued.join(', ')}`);
      if (request.result !== undefined) call.result = request.result;
      break;
    }
  }
}
