/** Replaces `pipe_wrap`: Unix stream sockets within one machine. Names and error numbers follow libuv on Linux. */
import { attempt, Errno } from '../../os/files/errno.ts';
import { systemCallsOf } from '../files/feature.ts';
import type { Inode } from '../../os/files/inode.ts';
import { Access, checkAccess } from '../../os/files/paths.ts';
import { uv } from '../../os/base/linux.ts';
import { bindingOf } from '../realm/internals.ts';
import { Request } from './handle.ts';
import { SocketHandle, type Sockets } from './socket-handle.ts';
import { UnixSocket } from '../../os/network/unix-socket.ts';

const CLIENT = 0;
const SERVER = 1;
/** The flags of `fchmod`. */
const READABLE = 1;
const WRITABLE = 2;
/** The size of `sun_path`. */
const MAX_PATH = 108;

/** An abstract name starts with a null character and has no file. */
const isAbstract = (name: string): boolean => name.startsWith('\0');

abstract class PipeHandle extends SocketHandle<UnixSocket> {
  /** The name, and the key of its listener in the kernel. */
  #bound: { readonly name: string; readonly key: Inode | string } | undefined;

  bind(name: string): number {
    this.thread.assertRunning();
    if (this.#bound !== undefined || name === '' || Buffer.byteLength(name) > MAX_PATH) return uv('EINVAL');
    const key = isAbstract(name) ? name : attempt(() => systemCallsOf(this.thread).createSocket(name));
    // libuv reports a missing directory as EACCES, as Windows does.
    if (key instanceof Errno)
      return uv(key.code === 'EEXIST' ? 'EADDRINUSE' : key.code === 'ENOENT' ? 'EACCES' : key.code);
    if (this.network.unix.has(key)) return uv('EADDRINUSE');
    this.#bound = { name, key };
    return 0;
  }

  listen(): number {
    if (this.#bound === undefined) return uv('EINVAL');
    this.network.unix.set(this.#bound.key, this.startAccepting());
    return 0;
  }

  connect(request: Request, name: string): number {
    this.thread.assertRunning();
    return this.startConnecting(request, 'PIPECONNECTWRAP', this.#dial(name));
  }

  #dial(name: string): UnixSocket | number {
    if (Buffer.byteLength(name) > MAX_PATH) return uv('EINVAL');
    const key = attempt(() => {
      if (isAbstract(name)) return name;
      const file = systemCallsOf(this.thread).find(name);
      checkAccess(file, Access.write);
      return file;
    });
    if (key instanceof Errno) return key.errno;
    const listener = this.network.unix.get(key);
    if (listener === undefined) return uv('ECONNREFUSED');
    const socket = new UnixSocket();
    listener.waiting.push(socket.peer);
    listener.onReady(true);
    return socket;
  }

  /** Lets all users read or write the socket's file. */
  fchmod(flags: number): number {
    const file = this.#bound?.key;
    if (typeof file !== 'object') return uv('EBADF');
    systemCallsOf(this.thread).chmod(file, file.mode | (flags & READABLE ? 0o444 : 0) | (flags & WRITABLE ? 0o222 : 0));
    return 0;
  }

  /** Removes the socket's file. A process that is killed leaves it behind. */
  override close(done?: () => void): void {
    this.thread.assertRunning();
    const name = this.#bound?.name;
    if (name !== undefined && !isAbstract(name)) attempt(() => systemCallsOf(this.thread).unlink(name));
    super.close(done);
  }

  override release(): void {
    const { unix } = this.network;
    if (this.#bound !== undefined) {
      for (const socket of unix.get(this.#bound.key)?.waiting.splice(0) ?? []) socket.close(false);
      unix.delete(this.#bound.key);
    }
    this.#bound = undefined;
    super.release();
  }
}

export function pipeBinding(sockets: Sockets): object {
  class Pipe extends PipeHandle {
    constructor(type: number) {
      super(sockets, type === SERVER ? 'PIPESERVERWRAP' : 'PIPEWRAP');
    }
    protected createPeer(): Pipe {
      return new Pipe(CLIENT);
    }
  }
  return { ...bindingOf('pipe_wrap'), Pipe, PipeConnectWrap: class PipeConnectWrap extends Request {} };
}
