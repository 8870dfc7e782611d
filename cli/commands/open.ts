/** `orrery open`: writes the workbench, an HTML page for viewing, editing and running a design and injecting faults. */
import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { openOptions } from '../args/open-options.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { parseDesign } from '../../design/parse.ts';
import { counted } from '../../explain/base/quantity.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { writeAtomically } from '../../harness/host/files.ts';
import { designFile } from '../load/yaml-designs.ts';
import type { Terminal } from '../host/terminal.ts';
import { readNamed, renderWorkbench } from '../html/workbench.ts';

type OpenArguments = ArgumentsOf<typeof openOptions>;

export async function openDesigns({ designs, out, browser }: OpenArguments, terminal: Terminal): Promise<ExitCode> {
  const documents = designs.map(designFile).map(readNamed);
  for (const { file, name, text } of documents) {
    const { problems } = parseDesign(text, name);
    if (problems.length > 0)
      terminal.err(`warning: ${file} has ${counted(problems.length, 'problem')}; the workbench shows where`);
  }
  const page = resolve(out, `${documents[0]?.name ?? 'design'}.html`);
  writeAtomically(page, renderWorkbench(documents));
  terminal.out(page);
  if (browser) await show(page, terminal);
  return ExitCode.asExpected;
}

/** The command that opens a file in the default browser, by platform. */
const OPENERS: Readonly<Partial<Record<NodeJS.Platform, readonly string[]>>> = {
  darwin: ['open'],
  win32: ['explorer.exe'],
};

function show(page: string, terminal: Terminal): Promise<void> {
  const [program = 'xdg-open', ...first] = OPENERS[process.platform] ?? ['xdg-open'];
  return new Promise((done) => {
    const opener = spawn(program, [...first, pathToFileURL(page).href], { detached: true, stdio: 'ignore' });
    opener.on('spawn', () => {
      opener.unref();
      done();
    });
    opener.on('error', ({ message }) => {
      terminal.err(`warning: could not start a browser (${message}); open the file manually`);
      done();
    });
  });
}
