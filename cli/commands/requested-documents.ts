/** Gives every machine-readable output that a command line asks for a document, even if the command ends with an error. */
import { fstatSync, statSync } from 'node:fs';
import { Parser } from 'yargs/helpers';
import { REPORTERS } from '../args/run-options.ts';
import { statusFor } from '../host/exit-codes.ts';
import { exitOf, printError } from '../host/print-error.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import type { Terminal } from '../host/terminal.ts';
import type { Call, Command } from './registry.ts';

const FORMATS = ['json', 'junit', 'github'] as const;

interface Target {
  readonly format: (typeof FORMATS)[number];
  /** If undefined, the document goes to stdout. */
  readonly path: string | undefined;
  /** The file's version before the command ran. */
  readonly version: string | undefined;
}

/** Identifies a regular file and its last change. Returns undefined for anything else. */
function versionOf(file: string | number): string | undefined {
  try {
    const stats = typeof file === 'number' ? fstatSync(file) : statSync(file);
    return stats.isFile() ? `${stats.dev} ${stats.ino} ${stats.mtimeMs}` : undefined;
  } catch {
    return undefined;
  }
}

export class RequestedDocuments {
  /** The terminal for the command, which notices its output. */
  readonly terminal: Terminal;
  /** Whether a program may read stdout, so that it must have nothing but the command's output. */
  readonly usesStdout: boolean;
  readonly #name: string;
  readonly #argv: readonly string[];
  readonly #targets: readonly Target[];
  /** The other arguments, which may name the command's inputs. */
  readonly #values: readonly string[];
  #hasPrinted = false;

  /** `known` lists the command's options. The flags are read leniently, because the error may be in the command line itself. */
  constructor(command: Command, known: readonly string[], { argv, terminal, defaults }: Call) {
    const {
      json,
      reporter = defaults?.['reporter'] ?? [],
      r: _alias,
      ...others
    } = Parser([...argv], { boolean: ['json'], string: ['reporter'], alias: { reporter: 'r' } });
    const words = [
      json === true && known.includes('json') ? 'json' : [],
      known.includes('reporter') ? (reporter as string[]) : [],
    ].flat();
    const offered: readonly string[] = command.values?.['reporter'] ?? REPORTERS;
    this.#targets = words.flatMap((word) => {
      const [name, path] = String(word).split(/=(.+)/);
      const format = FORMATS.find((one) => one === name && offered.includes(one));
      return format === undefined ? [] : { format, path, version: path && versionOf(path) };
    });
    this.usesStdout =
      command.printsData === true || words.some((word) => word === 'csv' || FORMATS.some((one) => one === word));
    this.#name = command.name;
    this.#argv = argv;
    this.#values = Object.values(others).flat().map(String);
    const noticed =
      (write: Terminal['out']): Terminal['out'] =>
      (text) => {
        this.#hasPrinted = true;
        write(text);
      };
    this.terminal = {
      ...terminal,
      out: noticed((text) => terminal.out(text)),
      ...(terminal.part && { part: noticed(terminal.part) }),
    };
  }

  /** Writes the error to each target that has no document yet. It never replaces an input of the command. */
  async writeError(error: unknown): Promise<void> {
    if (this.#targets.length === 0) return;
    const { ERROR_FORMATS } = await import('../../reports/formats/error.ts');
    const { writeAtomically } = await import('../../harness/host/files.ts');
    const { code, message } = exitOf(error);
    const replayCommand = ['orrery', ...this.#argv].map(quoted).join(' ');
    const entry = {
      scenario: `orrery ${this.#name}`,
      seed: '',
      error: message,
      status: statusFor(code),
      replayCommand,
    };
    const inputs = new Set(this.#values.map(versionOf));
    for (const { format, path, version } of this.#targets) {
      const current = versionOf(path ?? process.stdout.fd);
      if (current !== undefined && inputs.has(current)) continue;
      const text = ERROR_FORMATS[format](entry);
      if (path === undefined) {
        // GitHub reads workflow commands from either stream.
        if (format === 'github') this.terminal.err(text);
        else if (!this.#hasPrinted) this.terminal.out(text);
      } else if (current === version) {
        try {
          writeAtomically(path, `${text}\n`);
        } catch (failure) {
          printError(failure, this.terminal);
        }
      }
    }
  }
}
