/** The thread that talks to the search process while `assertHolds` blocks. It starts a process whenever there is none to reuse. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import type { Readable } from 'node:stream';
import { endMarkOf, OUTLINE_VARIABLE, type SearchRequest } from '../harness/host/search-process.ts';
import { serveCalls } from '../programs/os/base/blocking-calls.ts';

export interface RelayRequest extends SearchRequest {
  /** The path of the `orrery` executable. */
  readonly command: string;
  readonly env: NodeJS.ProcessEnv;
}

export interface SearchOutput {
  readonly status: number | null;
  readonly signal: string | null;
  readonly stdout: string;
  readonly stderr: string;
}

interface Kept {
  readonly child: ChildProcessWithoutNullStreams;
  /** Identifies the settings that a running process cannot change. */
  readonly key: string;
  readonly ended: Promise<Pick<SearchOutput, 'status' | 'signal'>>;
}

/** A runner in watch mode must not hold the memory of a process that it no longer needs. */
const IDLE_MS = 30_000;

let kept: Kept | undefined;
let idleTimer: NodeJS.Timeout | undefined;

/** The process ends when its input does. */
function release(): void {
  kept?.child.stdin.end();
  kept = undefined;
}

function start({ command, argv, cwd, env, outlineFile }: RelayRequest, key: string): Kept {
  // The first variable ends the search if the runner kills this process (cli/host/node-flags.ts).
  const own = { ...env, ORRERY_PARENT_PID: String(process.pid), [OUTLINE_VARIABLE]: outlineFile };
  const child = spawn(process.execPath, [command, ...argv], { cwd, env: own });
  // A failed write means that the process has ended, which `ended` reports.
  child.stdin.on('error', () => {});
  child.on('exit', () => void (kept = kept?.child === child ? undefined : kept));
  const ended: Kept['ended'] = new Promise((resolve, reject) =>
    child.on('error', reject).on('close', (status, signal) => resolve({ status, signal })),
  );
  return { child, key, ended };
}

/** Returns the text up to the mark or the end of the stream, and the exit code if there was a mark. */
function readUntil(mark: string, stream: Readable): Promise<{ readonly text: string; readonly status?: number }> {
  return new Promise((resolve) => {
    const chunks: string[] = [];
    let tail = '';
    const end = (): void => {
      stream.off('data', add).off('close', end);
      const text = chunks.join('');
      const at = text.indexOf(mark) - 1;
      resolve(at < 0 ? { text } : { text: text.slice(0, at), status: Number(text[at]) });
    };
    const add = (chunk: string): void => {
      chunks.push(chunk);
      tail = tail.slice(-mark.length) + chunk;
      if (tail.includes(mark)) end();
    };
    stream.setEncoding('utf8').on('data', add).on('close', end);
  });
}

serveCalls(async (request: RelayRequest): Promise<SearchOutput> => {
  const { command, env, ...search } = request;
  const key = JSON.stringify([command, search.cwd, env]);
  clearTimeout(idleTimer);
  if (kept?.key === key) kept.child.stdin.write(`${JSON.stringify(search)}\n`);
  else release();
  const { child, ended } = kept ?? start(request, key);
  kept = { child, key, ended };
  const mark = endMarkOf(search);
  const output = Promise.all([readUntil(mark, child.stdout), readUntil(mark, child.stderr)]);
  try {
    const [out, err] = await Promise.race([output, ended.then(() => output)]);
    const end = out.status === undefined ? await ended : { status: out.status, signal: null };
    idleTimer = setTimeout(release, IDLE_MS);
    return { ...end, stdout: out.text, stderr: err.text };
  } catch (error) {
    kept = undefined;
    throw error;
  }
});
