/** The open files of a process, and reading and writing through them. */
import { StringDecoder } from 'node:string_decoder';
import { fail } from './errno.ts';
import { Directory, Inode, Type } from './inode.ts';
import type { Syncable, Volume } from './volume.ts';

/** What the devices need of a process. */
export interface Devices {
  /** Writes text to the standard output or error. */
  readonly print: (fd: 1 | 2, text: string) => void;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
}

export interface OpenFile extends Syncable {
  readonly isReadable: boolean;
  readonly isWritable: boolean;
  readonly appends: boolean;
  /** Whether each write includes an fsync, as with O_SYNC. */
  readonly syncs: boolean;
  position: number;
  /** Whether it was opened through a read-only mount. */
  readonly isOnReadOnly?: boolean;
}

/** Node itself uses the descriptors from 3 up to this one. */
const FIRST_FREE = 17;
/** The largest file on ext4. */
const MAX_SIZE = 2 ** 44;

export class Descriptors {
  private readonly volume: Volume;
  private readonly devices: Devices;
  private readonly open = new Map<number, OpenFile>();
  /** A character may be split between two writes. */
  private readonly decoders = { 1: new StringDecoder(), 2: new StringDecoder() };
  /** No descriptor below this one is free. */
  private lowest = FIRST_FREE;

  /** The standard input is empty, and the outputs are pipes. */
  constructor(volume: Volume, devices: Devices) {
    this.volume = volume;
    this.devices = devices;
    for (const [fd, target] of ['stdin', 'stdout', 'stderr'].entries()) {
      const node = new Inode(target, fd + 1, fd === 0 ? Type.device | 0o666 : Type.pipe | 0o600, volume.now());
      node.target = target;
      const access = { isReadable: fd === 0, isWritable: fd > 0, appends: false, syncs: false };
      this.open.set(fd, { node, ...access, position: 0, seenErrors: 0 });
    }
  }

  add(file: Omit<OpenFile, 'seenErrors'>): number {
    while (this.open.has(this.lowest)) this.lowest++;
    this.open.set(this.lowest, {
      ...file,
      seenErrors: file.node.syncErrors,
      isOnReadOnly: file.node.store?.isReadOnly === true,
    });
    return this.lowest;
  }

  get(fd: number): OpenFile {
    const file = this.open.get(fd) ?? fail('EBADF');
    // Another machine may have entered the store since, through a mount of the other kind.
    if (file.node.store !== undefined) file.node.store.isReadOnly = file.isOnReadOnly === true;
    return file;
  }

  close(fd: number): void {
    if (!this.open.delete(fd)) fail('EBADF');
    this.lowest = Math.max(FIRST_FREE, Math.min(this.lowest, fd));
  }

  /** Returns the number of bytes read. A negative position means the descriptor's own, which then advances. */
  read(fd: number, target: Uint8Array, position = -1): number {
    const file = this.get(fd);
    const { node } = file;
    if (node.type === Type.pipe && position >= 0) fail('ESPIPE');
    if (!file.isReadable) fail('EBADF');
    if (node instanceof Directory) fail('EISDIR');
    if (node.type !== Type.file) return this.readDevice(node.target, target);
    const count = node.content.read(target, position < 0 ? file.position : position);
    if (position < 0) file.position += count;
    return count;
  }

  /** Returns the number of bytes written, which a full disk can reduce. The caller performs the fsync if the file `syncs`. */
  write(fd: number, bytes: Uint8Array, position = -1): number {
    const file = this.get(fd);
    const { node } = file;
    if (node.type === Type.pipe && position >= 0) fail('ESPIPE');
    if (!file.isWritable) fail('EBADF');
    if (node.type !== Type.file) this.writeDevice(node.target, bytes);
    else if (bytes.length > 0) {
      const at = file.appends ? node.content.size : position < 0 ? file.position : position;
      if (at + bytes.length > MAX_SIZE) fail('EFBIG');
      const count = this.volume.write(node, bytes, at);
      if (position < 0) file.position = at + count;
      return count;
    }
    return bytes.length;
  }

  /** Continues after a short write, until all bytes are written or a write fails. */
  writeAll(fd: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) done += this.write(fd, bytes.subarray(done));
  }

  /** Reads from the descriptor's position to the end. */
  readAll(fd: number): Buffer {
    const { node, position } = this.get(fd);
    if (node.type === Type.device && this.read(fd, new Uint8Array(1)) > 0) fail('EFBIG');
    const bytes = Buffer.allocUnsafe(Math.max(0, node.content.size - position));
    return bytes.subarray(0, this.read(fd, bytes));
  }

  truncate(fd: number, size: number): void {
    const { node, isWritable } = this.get(fd);
    if (!isWritable || node.type !== Type.file || size < 0) fail('EINVAL');
    if (size > MAX_SIZE) fail('EFBIG');
    this.volume.truncate(node, size);
  }

  allocate(fd: number, at: number, length: number): void {
    const { node, isWritable } = this.get(fd);
    if (!isWritable) fail('EBADF');
    if (node.type !== Type.file) fail('EINVAL');
    if (at + length > MAX_SIZE) fail('EFBIG');
    this.volume.allocate(node, at, length);
  }

  /** Returns the file for an fsync, which pipes and devices do not support. */
  syncable(fd: number): Syncable {
    const file = this.get(fd);
    return file.node.type === Type.file || file.node instanceof Directory ? file : fail('EINVAL');
  }

  private readDevice(name: string, target: Uint8Array): number {
    if (name === 'zero' || name === 'full') return target.fill(0).length;
    if (!name.endsWith('random')) return 0;
    for (let i = 0; i < target.length; i++) target[i] = this.devices.random() * 256;
    return target.length;
  }

  private writeDevice(name: string, bytes: Uint8Array): void {
    if (name === 'full') fail('ENOSPC');
    if (name !== 'stdout' && name !== 'stderr') return;
    const fd = name === 'stdout' ? 1 : 2;
    this.devices.print(fd, this.decoders[fd].write(bytes));
  }
}
