/** `orrery explain` converts a YAML design to TypeScript. */
import { designToTypeScript } from '../../design/index.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { designFile, readDesign } from '../load/yaml-designs.ts';
import type { Terminal } from '../host/terminal.ts';

export async function explainDesign(
  { design, param = [] }: { readonly design: string; readonly param?: readonly string[] | undefined },
  terminal: Terminal,
): Promise<ExitCode> {
  terminal.out(designToTypeScript(await readDesign(designFile(design)), parseParamArguments(param)).trimEnd());
  return ExitCode.asExpected;
}
