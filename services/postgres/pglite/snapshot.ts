/** Saves the state of an Emscripten program, and restores it in place: its linear memory, its files and its open streams. */
import { Buffer } from 'node:buffer';
import { asBuffer } from '../engine/wire.ts';

interface FileNode {
  readonly mode: number;
  contents?: Uint8Array | Record<string, FileNode> | null;
  readonly stream_ops: { write(stream: Stream, ...rest: unknown[]): number };
}

interface Stream {
  readonly node: FileNode;
  /** It becomes null when the stream is closed. */
  fd: number | null;
  /** The position and the flags. */
  readonly shared: object;
}

export interface Emscripten {
  readonly HEAPU8: Uint8Array;
  readonly FS: {
    readonly root: FileNode;
    streams: (Stream | null)[];
    nameTable: unknown[];
    nextInode: number;
    isDir(mode: number): boolean;
    isFile(mode: number): boolean;
    readdir(path: string): string[];
    writeFile(path: string, text: string): void;
  };
}

const PAGE = 65_536;

/** Returns a function that restores the current state. */
export function takeSnapshot(program: Emscripten): () => void {
  const parts = [saveMemory(program), saveFiles(program)];
  return () => parts.forEach((restore) => restore());
}

function saveMemory(program: Emscripten): () => void {
  const zeros = Buffer.alloc(PAGE);
  const heap = asBuffer(program.HEAPU8);
  const pages = Array.from({ length: heap.length / PAGE }, (_, i) => {
    const page = heap.subarray(i * PAGE, (i + 1) * PAGE);
    return page.equals(zeros) ? zeros : Buffer.from(page);
  });
  return () => {
    // The memory may have grown.
    const current = asBuffer(program.HEAPU8);
    for (let at = 0; at < current.length; at += PAGE) {
      const page = pages[at / PAGE] ?? zeros;
      if (page.compare(current, at, at + PAGE) !== 0) page.copy(current, at);
    }
  };
}

function saveFiles({ FS }: Emscripten): () => void {
  const copyOf = (node: FileNode): FileNode =>
    FS.isDir(node.mode) && node.contents
      ? { ...node, contents: { ...node.contents } as FileNode['contents'] & {} }
      : { ...node };
  const nodes = new Map([[FS.root, copyOf(FS.root)]]);
  for (const node of nodes.keys())
    if (FS.isDir(node.mode)) for (const child of Object.values(node.contents ?? {})) nodes.set(child, copyOf(child));
  copyOnWrite([...nodes.keys()].filter(({ mode }) => FS.isFile(mode)));
  const streams = FS.streams.map((stream) => stream && ([stream, { ...stream.shared }] as const));
  const names = FS.nameTable.slice();
  const nextInode = FS.nextInode;
  return () => {
    for (const [node, saved] of nodes) Object.assign(node, copyOf(saved));
    FS.streams = streams.map((saved, fd) => {
      if (!saved) return null;
      Object.assign(saved[0].shared, saved[1]);
      return Object.assign(saved[0], { fd });
    });
    FS.nameTable = names.slice();
    FS.nextInode = nextInode;
  };
}

function copyOnWrite(files: readonly FileNode[]): void {
  const originals = new Set(files.map(({ contents }) => contents));
  for (const operations of new Set(files.map((file) => file.stream_ops))) {
    const { write } = operations;
    operations.write = (stream, ...rest) => {
      const { node } = stream;
      if (ArrayBuffer.isView(node.contents) && originals.has(node.contents))
        node.contents = new Uint8Array(node.contents);
      return write(stream, ...rest);
    };
  }
}
