/** Finds the line of the user's code that has called the engine. */

const FRAME = /(?:\(|at |@)(?:file:\/\/)?((?:\w+:|\/).*?)(?:\?[^:]*)?:(\d+):\d+\)?$/;
const ROOT = /^(.*\/)(?:dist\/(?:chunks|sim|testing|bench)|sim\/(?:base|world)|explain\/reruns)\//;
const OWN_FOLDERS = ['sim/', 'models/', 'design/', 'scenarios/', 'explain/', 'dist/', 'cli/'];

function framesOf(site: Error | undefined): { readonly file: string; readonly line: string | undefined }[] {
  return String(site?.stack)
    .split('\n')
    .flatMap((text) => {
      const [, file, line] = FRAME.exec(text.replaceAll('\\', '/')) ?? [];
      return file === undefined ? [] : [{ file, line }];
    });
}

/**
 * Returns the places outside Orrery, Node and packages in the stack of an error that the engine has created, the innermost
 * first. They have no folder, as in `store.ts:12`, so that a result is the same on every machine. For any other error,
 * pass one that the engine has created as `own`.
 */
export function sourceLines(site: Error | undefined, own: Error | undefined = site): string[] {
  const root = ROOT.exec(framesOf(own)[0]?.file ?? '')?.[1];
  if (root === undefined) return [];
  return framesOf(site)
    .filter(
      ({ file }) => !/^node:|\/node_modules\//.test(file) && OWN_FOLDERS.every((one) => !file.startsWith(root + one)),
    )
    .map(({ file, line }) => `${file.slice(file.lastIndexOf('/') + 1)}:${line}`);
}

export const sourceLine = (site: Error | undefined): string | undefined => sourceLines(site)[0];
