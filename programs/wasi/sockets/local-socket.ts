/** A Unix stream socket. */
import { attempt, Errno } from '../../os/files/errno.ts';
import type { Inode } from '../../os/files/inode.ts';
import { childPath } from '../../os/files/names.ts';
import type { Endpoint } from '../../os/network/address.ts';
import { UnixSocket } from '../../os/network/unix-socket.ts';
import { ERRNO } from '../abi.ts';
import type { WasiContext } from '../descriptor.ts';
import type { FileSystem } from '../files/file-system.ts';
import { Domain } from './addresses.ts';
import { StreamSocket } from './stream-socket.ts';

/** The name that Go reports for a socket that is not bound. */
const UNNAMED: Endpoint = { address: '@', port: 0 };

/** An abstract name has no file. */
const isAbstract = (name: string): boolean => name.startsWith('@') || name.startsWith('\0');

export class LocalSocket extends StreamSocket<UnixSocket> {
  local: Endpoint = UNNAMED;
  peer: Endpoint | undefined;
  /** The folder of relative paths. WASI has no working directory, so the program reports its own. */
  folder = '/';
  private readonly files: FileSystem;
  /** The key of its listener in the kernel. */
  private key: Inode | string | undefined;

  constructor(context: WasiContext, files: FileSystem) {
    super(context, Domain.unix);
    this.files = files;
  }

  private keyOf(name: string, action: 'createSocket' | 'find'): Inode | string | Errno {
    if (isAbstract(name)) return `\0${name.slice(1)}`;
    const path = Buffer.from(name.startsWith('/') ? name : childPath(this.folder, name), 'latin1');
    return attempt(() => this.files.calls[action](path));
  }

  bind(address: Endpoint): number {
    if (this.key !== undefined) return -ERRNO.EINVAL;
    const key = this.keyOf(address.address || UNNAMED.address, 'createSocket');
    if (key instanceof Errno) return -ERRNO[key.code === 'EEXIST' ? 'EADDRINUSE' : key.code];
    if (this.context.network.unix.has(key)) return -ERRNO.EADDRINUSE;
    this.key = key;
    this.local = address;
    return 0;
  }

  listen(): number {
    if (this.key === undefined || this.stream !== undefined) return -ERRNO.EINVAL;
    this.context.network.unix.set(this.key, (this.backlog ??= this.createBacklog()));
    return 0;
  }

  protected adopt(): LocalSocket {
    return Object.assign(new LocalSocket(this.context, this.files), { local: this.local, peer: UNNAMED });
  }

  connect(address: Endpoint): number {
    if (this.stream !== undefined || this.backlog !== undefined) return -ERRNO.EISCONN;
    const key = this.keyOf(address.address, 'find');
    if (key instanceof Errno) return -ERRNO[key.code];
    const listener = this.context.network.unix.get(key);
    if (listener === undefined) return -ERRNO.ECONNREFUSED;
    this.stream = new UnixSocket();
    this.peer = address;
    listener.waiting.push(this.stream.peer);
    return 0;
  }

  close(): void {
    this.stream?.close();
    if (this.backlog === undefined || this.key === undefined) return;
    for (const socket of this.backlog.waiting.splice(0)) socket.close(false);
    this.context.network.unix.delete(this.key);
  }
}
