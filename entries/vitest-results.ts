/** Reports to Vitest the files that a search has used, and the lines that it has run. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MappedCode, type SourceMap } from '../harness/lines/mapped-code.ts';
import { withSlashes } from '../programs/os/base/host-paths.ts';
import { contains, type FileCoverage } from '../sim/search/coverage/line-coverage.ts';
import { vitestWorker, type VitestWorker } from '../harness/host/vitest-worker.ts';

/** Makes the test file depend on these absolute paths, so that watch mode repeats it when one changes. */
export function watchInVitest(paths: readonly string[]): void {
  const worker = vitestWorker();
  if (worker === undefined) return;
  for (const path of new Set(paths.map(withSlashes))) {
    worker.dependencies?.add(path);
    // Vitest awaits its pending calls before it ends the file. An earlier version lacks this one.
    worker.rpc.ensureModuleGraphEntry(path, worker.filepath).catch(() => {});
  }
}

/** Adds these files, whose paths are absolute, to the coverage of the provider `v8`. */
export function coverInVitest(files: readonly FileCoverage[]): void {
  const worker = vitestWorker();
  const { enabled, provider, coverageFilesDirectory: folder } = worker?.config.coverage ?? {};
  if (worker === undefined || !enabled || provider !== 'v8' || folder === undefined || files.length === 0) return;
  const environment = worker.environment.viteEnvironment ?? worker.environment.name;
  const test = worker.current;
  test?.context?.onTestFinished(async () => {
    const scripts = await Promise.all(files.map((file) => scriptCoverage(file, worker, environment)));
    const coverage = join(folder, `orrery-${randomUUID()}.json`);
    writeFileSync(coverage, JSON.stringify({ result: scripts.flat() }));
    // Vitest keeps one result for each list of names, so a repeated test replaces its earlier one.
    const testFiles = [test.id, ...files.map(({ file }) => file), String(searchesOf(test))];
    await worker.rpc.onAfterSuiteRun({ coverage, testFiles, environment, projectName: worker.ctx.projectName });
  });
}

const searches = new WeakMap<object, number>();

function searchesOf(test: object): number {
  searches.set(test, (searches.get(test) ?? 0) + 1);
  return searches.get(test) as number;
}

/** Returns what V8 would have recorded if the runs had used Vite's form of the file. It is empty if Vite cannot compile the file. */
async function scriptCoverage(
  { file, neverRan }: FileCoverage,
  worker: VitestWorker,
  environment: string,
): Promise<object[]> {
  const compiled = await worker.rpc.fetch(withSlashes(file), worker.filepath, environment).catch(() => undefined);
  const stored = compiled?.tmp === undefined ? [] : readFileSync(compiled.tmp, 'utf8').split('\n//# vitestSourceMap=');
  const [text = compiled?.code, map = compiled?.sourceMap] = stored;
  if (text === undefined || map === undefined) return [];
  const { code, tokens } = new MappedCode(text, JSON.parse(map) as SourceMap);
  const ranges = [{ startOffset: 0, endOffset: code.length, count: 1 }];
  for (const [i, { offset, line, column }] of tokens.entries()) {
    if (!neverRan.some(({ span }) => contains(span, [line, column]))) continue;
    const endOffset = tokens[i + 1]?.offset ?? code.length;
    const last = ranges.at(-1);
    if (last?.count === 0 && last.endOffset === offset) last.endOffset = endOffset;
    else ranges.push({ startOffset: offset, endOffset, count: 0 });
  }
  // Vitest merges equal URLs function by function, where another test's uncalled functions would hide these ranges. It decodes
  // a URL afterwards, and then merges by statement.
  const url = pathToFileURL(file).href.replace(/\.(?=\w+$)/, '%2E');
  return [{ scriptId: '0', url, functions: [{ functionName: '', isBlockCoverage: true, ranges }] }];
}
