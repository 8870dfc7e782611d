/** Measures the time and memory of learning from a recording, in a process that does nothing else. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, closeSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { learnDesign } from '../../learn/index.ts';
import { otlpParts } from '../../reports/exports/otlp-spans.ts';
import { peakMemory } from '../base/memory.ts';
import { generateDesign } from './generator.ts';
import { readSpans, recordRun } from './round-trip.ts';

const SIZES = [100_000, 1_000_000];
const TRIAL_REQUESTS = 1_000;

function* chunksOf(file: string): Generator<string> {
  const descriptor = openSync(file, 'r');
  const buffer = Buffer.alloc(1 << 20);
  const decoder = new StringDecoder();
  for (let size; (size = readSync(descriptor, buffer)) > 0;) yield decoder.write(buffer.subarray(0, size));
  closeSync(descriptor);
}

/** Learns from a file, and returns a line with the CPU time and the growth of the process's peak memory. */
export function measureLearning(file: string): string {
  const memory = peakMemory();
  const before = process.cpuUsage();
  const seconds = (): string => {
    const { user, system } = process.cpuUsage(before);
    return `${((user + system) / 1e6).toFixed(1)} s`;
  };
  const spans = readSpans(chunksOf(file));
  const read = seconds();
  learnDesign(spans, { source: file });
  return `${spans.length} spans: ${seconds()} of CPU (${read} reading), ${Math.round(peakMemory() - memory)} MiB`;
}

/** Yields a line for each size of recording. `script` runs `measureLearning` for its `--measure` option. */
export function* growth(seed: string, script: string): Generator<string> {
  const { text } = generateDesign(seed);
  const perRequest = readSpans(otlpParts(recordRun(text, TRIAL_REQUESTS), {})).length / TRIAL_REQUESTS;
  const folder = mkdtempSync(join(tmpdir(), 'orrery-learn-'));
  try {
    for (const size of SIZES) {
      const file = join(folder, `${size}.json`);
      for (const part of otlpParts(recordRun(text, size / perRequest), {})) appendFileSync(file, part);
      yield execFileSync(process.execPath, [...process.execArgv, script, '--measure', file], {
        encoding: 'utf8',
      }).trim();
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}
