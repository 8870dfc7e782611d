/** A stand-in for the addon of sharp. It recognises images and copies them, but neither decodes nor changes them. */
import type * as Fs from 'node:fs';
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { withCallback, type Callback } from './calls.ts';

interface Options {
  readonly input: { readonly file?: string; readonly buffer?: Uint8Array; readonly rawWidth?: number };
  readonly fileOut: string;
  readonly formatOut: string;
}

interface Image {
  readonly data: Buffer;
  readonly info: object;
}

/** A PNG of one pixel stands for images that are created from colours, text or raw pixels. */
const PIXEL = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==';

const SIGNATURES: Readonly<Record<string, RegExp>> = {
  png: /^\x89PNG.{20}/s,
  jpeg: /^\xff\xd8\xff/,
  gif: /^GIF8.{6}/s,
  webp: /^RIFF.{4}WEBP/s,
  tiff: /^(?:II\*|MM.\*)/s,
  heif: /^.{4}ftyp(?:avi|he|mif)/s,
  svg: /<svg[\s>]/,
};

function dimensionsOf(data: Buffer, format: string): readonly [width: number, height: number] {
  if (format === 'png') return [data.readUInt32BE(16), data.readUInt32BE(20)];
  if (format === 'gif') return [data.readUInt16LE(6), data.readUInt16LE(8)];
  if (format === 'jpeg')
    for (let at = 2; at + 9 <= data.length; at += 2 + data.readUInt16BE(at + 2)) {
      const isFrameHeader = (data.readUInt16BE(at) & 0xfffc) === 0xffc0;
      if (isFrameHeader) return [data.readUInt16BE(at + 7), data.readUInt16BE(at + 5)];
    }
  return [1, 1];
}

function read(fs: typeof Fs, { input: { file, buffer, rawWidth } }: Options): Image {
  if (file !== undefined && !fs.existsSync(file)) throw new Error(`Input file is missing: ${file}`);
  const given = file === undefined ? buffer : fs.readFileSync(file);
  const data = given === undefined || rawWidth !== undefined ? Buffer.from(PIXEL, 'base64') : Buffer.from(given);
  const head = data.toString('latin1', 0, 1000);
  const format = Object.keys(SIGNATURES).find((name) => SIGNATURES[name]?.test(head));
  if (format === undefined)
    throw new Error(`Input ${file === undefined ? 'buffer' : 'file'} contains unsupported image format`);
  const [width, height] = dimensionsOf(data, format);
  return { data, info: { format, width, height, channels: 3, size: data.length, autoOrient: { width, height } } };
}

function readPixels(): never {
  throw refusal('reading the pixels of an image', 'use jimp', ['sharp']);
}

const media = (): object => ({ file: true, buffer: true, stream: true });
const FORMATS = [...Object.keys(SIGNATURES), 'jp2', 'jp2k', 'jxl', 'raw'];

export function sharpAddon(thread: Thread): object {
  const fs = thread.library('fs') as unknown as typeof Fs;
  const copy = withCallback(thread, (options: Options) => {
    if (options.formatOut === 'raw') readPixels();
    const { data, info } = read(fs, options);
    if (options.fileOut === '') return [data, info];
    fs.writeFileSync(options.fileOut, data);
    return [info];
  });
  return {
    pipeline: (options: Options, done: Callback) =>
      copy(options, (error: unknown, results: unknown[] = []) => done(error ?? null, ...results)),
    metadata: withCallback(thread, (options: Options) => read(fs, options).info),
    stats: withCallback(thread, readPixels),
    format: () => Object.fromEntries(FORMATS.map((id) => [id, { id, input: media(), output: media() }])),
    libvipsVersion: () => ({ semver: '8.0.0', isGlobal: true }),
    cache: () => ({ memory: {}, files: {}, items: {} }),
    counters: () => ({ queue: 0, process: 0 }),
    concurrency: () => 1,
    simd: () => false,
    block: () => undefined,
    _isUsingJemalloc: () => false,
  };
}
