/** The input and the result of mapping a Compose project to a scenario. */
import type { Fields } from '../../project/base/data.ts';
import type { Files } from '../../project/base/sources.ts';
import type { Workload } from '../../project/base/system.ts';
import type { Rule } from '../guesses/rule.ts';
import type { EnvFiles } from '../env/secrets.ts';

export type Env = Readonly<Record<string, string>>;

/** One started service. */
export interface Container {
  readonly name: string;
  /** Its merged attributes. Paths in them are absolute. */
  readonly service: Fields;
  readonly workload: Workload;
  /** The variables from `env_file` and `environment`. */
  readonly env: Env;
  /** The further host names by which other services reach it. */
  readonly aliases: readonly string[];
}

export interface Environment {
  readonly files: Files;
  /** The folder of the scenario file. */
  readonly folder: string;
  /** Records something that the scenario leaves out. */
  note(service: string, text: string): void;
  /** Records that a rule has applied. */
  guess(rule: Rule, service: string, text: string): void;
}

/** An entry of `machines()`: a program, or with `factory` a service or a load generator. */
export interface Entry {
  readonly name: string;
  readonly factory?: string;
  readonly options: Record<string, unknown>;
}

export interface SqlCheck {
  readonly title: string;
  readonly service: string;
  /** Absent for the server's main database. */
  readonly database?: string;
  readonly sql: string;
}

export interface ScenarioPlan {
  readonly name: string;
  readonly seconds: number;
  readonly defaultChecks: boolean | object;
  readonly intended: Readonly<Record<string, string>> | undefined;
  readonly checks: readonly SqlCheck[];
  readonly entries: readonly Entry[];
  readonly names: Readonly<Record<string, string | readonly string[]>>;
  /** The programs that prepare the services before the run, in order. */
  readonly setup: readonly Entry[];
  /** The other programs that run once. */
  readonly jobs: readonly string[];
  /** Further options of `machines()`. */
  readonly options?: Readonly<Record<string, unknown>>;
  readonly envFiles: EnvFiles;
  readonly notes: readonly string[];
  /** By load generator, what the user should do if its service turns out to serve no OpenAPI document. */
  readonly documentAdvice: ReadonlyMap<string, string>;
  /** The databases that the programs need and Orrery does not simulate, such as `MySQL (db)`. */
  readonly unsupported: readonly string[];
  /** The absolute paths of the folders whose packages are not installed. */
  readonly uninstalled: readonly string[];
}
