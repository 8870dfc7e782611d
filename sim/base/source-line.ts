/** Finds the line of the user's code that has called the engine. */

const FRAME = /(?:\(|at |@)(?:file:\/\/)?((?:\w+:|\/).*?)(?:\?[^:]*)?:(\d+):\d+\)?$/;
const ROOT = /^(.*\/)(?:dist\/(?:chunks|sim|bench)|sim\/world|explain\/reruns)\//;
const OWN_FOLDERS = ['sim/', 'models/', 'design/', 'scenarios/', 'explain/', 'dist/', 'cli/'];

/**
 * Returns the places outside Orrery, Node and packages in the stack of an error that the engine has created, the innermost
 * first. They have no folder, as in `store.ts:12`, so that a result is the same on every machine.
 */
export function sourceLines(site: Error | undefined): string[] {
  const frames = String(site?.stack)
    .split('\n')
    .flatMap((text) => {
      const [, file, line] = FRAME.exec(text.replaceAll('\\', '/')) ?? [];
      return file === undefined ? [] : [{ file, line }];
    });
  const root = ROOT.exec(frames[0]?.file ?? '')?.[1];
  if (root === undefined) return [];
  return frames
    .filter(
      ({ file }) => !/^node:|\/node_modules\//.test(file) && OWN_FOLDERS.every((own) => !file.startsWith(root + own)),
    )
    .map(({ file, line }) => `${file.slice(file.lastIndexOf('/') + 1)}:${line}`);
}

export const sourceLine = (site: Error | undefined): string | undefined => sourceLines(site)[0];
