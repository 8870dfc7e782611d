/** Provides libuv's error numbers. */
import { bindingOf } from '../realm/internals.ts';

type ErrorName =
  | 'EADDRINUSE'
  | 'ECONNREFUSED'
  | 'ECONNRESET'
  | 'EAI_NONAME'
  | 'ENETUNREACH'
  | 'ENOSYS'
  | 'ENOTCONN'
  | 'EOF'
  | 'EPIPE'
  | 'ETIMEDOUT';

let numbers: Readonly<Record<string, number>> | undefined;

export const uv = (name: ErrorName): number =>
  (numbers ??= bindingOf<Readonly<Record<string, number>>>('uv'))[`UV_${name}`] as number;
