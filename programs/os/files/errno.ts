/** The errors of system calls. */
import { uv, UV_ERRORS } from '../base/linux.ts';

export type ErrorCode =
  | 'EACCES'
  | 'EBADF'
  | 'EBUSY'
  | 'EEXIST'
  | 'EFBIG'
  | 'EINVAL'
  | 'EIO'
  | 'EISDIR'
  | 'ELOOP'
  | 'ENAMETOOLONG'
  | 'ENOENT'
  | 'ENOSPC'
  | 'ENOTDIR'
  | 'ENOTEMPTY'
  | 'ENOTSUP'
  | 'ENXIO'
  | 'EPERM'
  | 'EROFS'
  | 'ESPIPE'
  | 'EXDEV';

/** A failed system call. It is not an Error, because programs probe for files often and a stack trace is slow. */
export class Errno {
  readonly code: ErrorCode;

  constructor(code: ErrorCode) {
    this.code = code;
  }

  /** libuv's number, which is negative. */
  get errno(): number {
    return uv(this.code);
  }
}

export function fail(code: ErrorCode): never {
  throw new Errno(code);
}

/** Returns the result of `work`, or the failure of a system call in it. */
export function attempt<T>(work: () => T): T | Errno {
  try {
    return work();
  } catch (error) {
    if (error instanceof Errno) return error;
    throw error;
  }
}

/** A path as Node's library passes it. */
export type Path = string | Uint8Array;

/** The name of a system call and the paths that its error mentions. */
export type Call = readonly [syscall: string, path?: Path | undefined, dest?: Path];

/** Makes the functions of a binding throw errors whose stack starts at their caller, as native functions do. */
export function likeNative(functions: object): object {
  const wrap = (work: (...given: unknown[]) => unknown) =>
    function native(...given: unknown[]): unknown {
      try {
        return work(...given);
      } catch (error) {
        if (error instanceof Error) Error.captureStackTrace(error, native);
        throw error;
      }
    };
  // Classes have capitalised names.
  const isPlain = (name: string, value: unknown): boolean => typeof value === 'function' && /^[a-z]/.test(name);
  return Object.fromEntries(
    Object.entries(functions).map(([name, value]) => [name, isPlain(name, value) ? wrap(value) : value]),
  );
}

/** Creates the error that Node's native code throws. */
export function systemError({ code, errno }: Errno, [syscall, ...given]: Call): Error {
  const text = UV_ERRORS.get(errno)?.[1];
  const [path, dest] = given.map((one) => (typeof one === 'object' ? Buffer.from(one).toString() : one));
  const places = `${path === undefined ? '' : ` '${path}'`}${dest === undefined ? '' : ` -> '${dest}'`}`;
  return Object.assign(
    new Error(`${code}: ${text}, ${syscall}${places}`),
    { errno, code, syscall },
    path === undefined ? {} : { path },
    dest === undefined ? {} : { dest },
  );
}
