/** Observes one machine, from its boot to its crash. */
import { SERVICE_NAME, type World } from '../../sim/internal.ts';
import type { ProgramCall } from '../../sim/trace/call-log.ts';
import { currentMachine } from '../node/realm/turn.ts';
import type { Thread } from '../node/runtime/thread.ts';
import type { FileUse, MachineObserver, ObservedGo, ObservedOperation, ThreadObserver } from '../os/base/observer.ts';
import { maskedPath } from '../os/protocols/masks.ts';
import type { Context } from './async-context.ts';
import type { CallBook, LoggedCall } from './call-book.ts';
import { note, noteCall, noteEnd } from './call-notes.ts';
import { GoLog } from './go-log.ts';
import { ThreadLog } from './thread-log.ts';

type Node = ReturnType<World['named']>;

export class MachineLog implements MachineObserver {
  readonly node: Node;
  readonly book: CallBook;
  readonly isService: boolean;
  /** Runs an action once the process is not blocked. */
  readonly out: (act: () => void) => void;
  /** The calls that have not ended. */
  readonly open: Set<LoggedCall> = new Set();
  /** Absent for a service and for a WASI program. */
  main: ThreadLog | undefined;
  go: GoLog | undefined;
  private readonly threads = new WeakMap<object, ThreadLog>();

  constructor(node: Node, book: CallBook, out: MachineLog['out']) {
    this.node = node;
    this.book = book;
    this.out = out;
    this.isService = SERVICE_NAME in node.actor.spec;
  }

  get now(): number {
    return this.node.world.now;
  }

  /** The thread whose code is running. */
  get running(): ThreadLog | undefined {
    return this.threads.get(currentMachine() ?? this);
  }

  observe(thread: Thread): ThreadLog | undefined {
    if (this.isService) return undefined;
    const log = new ThreadLog(thread, this.book, () => this.now);
    this.threads.set(thread, log);
    if (thread.isMain) this.main = log;
    return log;
  }

  observeGo(program: ObservedGo): Pick<ThreadObserver, 'exiting'> {
    const go = (this.go = new GoLog(program));
    return { exiting: () => void (go.exit = this.book.originOf(go.context(), go.frames())) };
  }

  started(): void {
    this.book.addEvent({ kind: 'start', at: this.now, node: this.node.id });
  }

  exited(code: number, hasCrashed: boolean, signal: string | undefined): void {
    const incident = hasCrashed ? this.main?.lastError : this.main?.exit;
    const origin = incident?.event ?? this.go?.exit;
    this.out(() => {
      for (const call of this.open) this.end(call, 'abandoned', 'exit');
      this.book.addEvent(
        {
          ...origin,
          kind: 'exit',
          at: this.now,
          node: this.node.id,
          code,
          ...(signal !== undefined && { signal }),
        },
        incident?.suspect,
      );
    });
  }

  foundDamage(path: string, isTorn: boolean): void {
    if (this.isService) return;
    const text = `${path} has ${isTorn ? 'a torn write: only its first bytes reached the disk' : 'a flipped bit'}`;
    this.book.addEvent({ kind: 'damage', at: this.now, node: this.node.id, damage: { path, text } });
    note(this.node, undefined, text);
  }

  beganOperation(id: number): ObservedOperation | undefined {
    return this.running?.beganOperation(id);
  }

  /** Reads are logged only for files that the machine has changed, which leaves out its modules and assets. */
  usedFile({ syscall, access, paths, files, result }: FileUse): (() => void) | undefined {
    const { running, node } = this;
    const { changedFiles } = this.book;
    const keys = files.map((file) => `${node.id} ${file}`);
    if (running === undefined || (access === 'read' && !keys.some((key) => changedFiles.has(key)))) return undefined;
    if (access === 'write') for (const key of keys) changedFiles.add(key);
    const name = `${syscall} ${maskedPath(paths.at(-1) ?? '')}`;
    const text = [syscall, ...paths].join(' ');
    // Only a rename also changes its source.
    const objects = syscall === 'rename' ? files.toReversed() : files.slice(-1);
    const call = this.begin(
      {
        kind: 'file',
        to: node.id,
        name,
        access,
        objects,
        key: paths[0] ?? '',
        text,
        ...(result !== undefined && { result }),
      },
      running.async.capture(),
    );
    this.out(() => this.end(call, 'answered'));
    return () => this.deliver(call, running);
  }

  skippedFileCall(): (() => void) | undefined {
    const { running, node } = this;
    if (running === undefined) return undefined;
    const fields = { kind: 'file', at: this.now, from: node.id, to: node.id, name: '' } as const;
    const call = this.book.draft(fields, running.async.capture());
    call.data.outcome = 'answered';
    return () => this.deliver(call, running);
  }

  /** Makes the running callback a continuation of a file call. */
  private deliver(call: LoggedCall, { async }: ThreadLog): void {
    call.noticedAt = this.now;
    call.data.endedAt = this.now;
    const context = { ...async.current, previous: [call] };
    // The turn's context also reaches promises behind a `finally`, which Node uses to close a file.
    async.deliver(context);
    async.current = context;
  }

  /** `whole` is the request with all its values, for the log. */
  begin(fields: Omit<ProgramCall, 'id' | 'outcome' | 'at' | 'from'>, context: Context, whole?: string): LoggedCall {
    const call = this.book.draft(
      { at: this.now, from: this.node.id, ...fields },
      this.go?.context() ?? context,
      this.go?.frames(),
    );
    this.open.add(call);
    this.out(() => {
      call.data.at = this.now;
      this.book.add(call);
      noteCall(this.node, call.data, this.book.nearestFrame(call.data), whole);
    });
    return call;
  }

  end(call: LoggedCall, outcome: ProgramCall['outcome'], reason?: string, endedAt: number = this.now): void {
    if (!this.open.delete(call)) return;
    Object.assign(call.data, { outcome, endedAt }, reason !== undefined && { reason });
    // The calls of a crashed machine are ended after the run.
    if (reason !== 'crash') noteEnd(this.node, call.data);
  }
}
