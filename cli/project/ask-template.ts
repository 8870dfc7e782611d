/** The question of `orrery init`, "What do you have?", as a prompt and as a list of commands. */
import { createInterface } from 'node:readline';
import { TEMPLATES } from '../args/init-options.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { TUTORIALS, type Template } from './tutorials.ts';

const ANSWER_WIDTH = Math.max(...TEMPLATES.map((name) => TUTORIALS[name].answer.length));
const answerOf = (name: Template): string => TUTORIALS[name].answer.padEnd(ANSWER_WIDTH);

export const templateCommands = (exec: string): string =>
  [
    'What do you have? Each template writes the files of a tutorial, with a bug to find:',
    ...TEMPLATES.map((name) => `  ${answerOf(name)}  ${exec} orrery init --template ${name}`),
  ].join('\n');

const QUESTION = [
  'What do you have? Each answer writes the files of a tutorial, with a bug to find.',
  ...TEMPLATES.map((name, i) => `  ${i + 1}  ${answerOf(name)}  ${TUTORIALS[name].failure}`),
].join('\n');

/**
 * Asks until the reply is the number or the name of a template. Returns undefined for an empty reply.
 * @throws Exit if the input ends first, as it does on Ctrl-C and Ctrl-D.
 */
export async function askTemplate(
  input: NodeJS.ReadableStream,
  output: NodeJS.WritableStream,
): Promise<Template | undefined> {
  output.write(`${QUESTION}\n`);
  const prompt = `Type 1 to ${TEMPLATES.length}, or only Enter for a starter design without a bug: `;
  const lines = createInterface({ input, output, prompt });
  // The last replies can follow the end of the input, after which a prompt would throw.
  let isOpen = true;
  lines.once('close', () => (isOpen = false));
  try {
    lines.prompt();
    for await (const line of lines) {
      const reply = line.trim();
      const template = TEMPLATES.find((name, i) => reply === name || reply === String(i + 1));
      if (template !== undefined || reply === '') return template;
      if (isOpen) lines.prompt();
    }
  } finally {
    lines.close();
  }
  output.write('\n');
  throw new Exit(ExitCode.interrupted, 'init was cancelled, and wrote no files');
}
