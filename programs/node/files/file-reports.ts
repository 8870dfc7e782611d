/** Reports the file calls of a thread to the machine's observer, which only the run that explains a failure has. */
import { posix } from 'node:path';
import { OPEN_FLAGS } from '../../os/base/linux.ts';
import type { FileUse } from '../../os/base/observer.ts';
import { attempt, Errno, type Call, type Path } from '../../os/files/errno.ts';
import type { Thread } from '../runtime/thread.ts';

/** The calls that inspect a path without opening it. */
const INSPECTIONS: ReadonlySet<string> = new Set(['stat', 'lstat', 'access']);
/** The errors with which a program learns whether a path exists. */
const ANSWERS: ReadonlySet<string> = new Set(['ENOENT', 'EEXIST']);
const CREATES = OPEN_FLAGS.O_CREAT | OPEN_FLAGS.O_EXCL;
const WRITES = OPEN_FLAGS.O_WRONLY | OPEN_FLAGS.O_RDWR;

export class FileReports {
  /** Call it when the program gets the result of the latest call. It is undefined if that call was not reported. */
  onResult: (() => void) | undefined;
  private readonly thread: Thread;
  private readonly cwd: () => string;
  private readonly paths = new Map<number, Path>();

  constructor(thread: Thread, cwd: () => string) {
    this.thread = thread;
    this.cwd = cwd;
  }

  /** Runs the work of a call, and reports it if it only finds out whether, or in which state, a path exists. */
  watch<T>([syscall, ...paths]: Call, work: () => T): T | Errno {
    this.onResult = undefined;
    const outcome = attempt(work);
    if (this.thread.observer === undefined || paths[0] === undefined) return outcome;
    const files = paths as readonly Path[];
    if (outcome instanceof Errno) {
      if (ANSWERS.has(outcome.code)) this.report({ syscall, access: 'read', result: outcome.code }, files);
    } else if (INSPECTIONS.has(syscall)) {
      // With `throwIfNoEntry: false`, the status of a missing file is undefined.
      const isMissing = outcome === undefined && syscall !== 'access';
      this.report({ syscall, access: 'read', ...(isMissing && { result: 'ENOENT' }) }, files);
    }
    return outcome;
  }

  /** Notes the path of a new descriptor, and returns the descriptor. */
  opened(fd: number, path: Path, flags: number): number {
    if (this.thread.observer === undefined) return fd;
    this.paths.set(fd, path);
    if ((flags & CREATES) === CREATES) this.changed('create', fd);
    else if ((flags & OPEN_FLAGS.O_TRUNC) !== 0) this.changed('truncate', fd);
    else if ((flags & WRITES) === 0) this.read(fd);
    return fd;
  }

  read(file: Path | number): void {
    this.report({ syscall: 'read', access: 'read' }, [file]);
  }

  /** Reports a successful change. */
  changed(syscall: string, ...files: readonly (Path | number)[]): void {
    this.report({ syscall, access: 'write' }, files);
  }

  private report(use: Omit<FileUse, 'paths' | 'files'>, given: readonly (Path | number)[]): void {
    const { observer } = this.thread.machine;
    if (observer === undefined) return;
    const known = given.map((file) => (typeof file === 'number' ? this.paths.get(file) : file));
    if (known.includes(undefined)) return;
    const paths = known.map(String);
    const files = paths.map((path) => posix.resolve(this.cwd(), path));
    this.onResult = observer.usedFile({ ...use, paths, files });
  }
}
