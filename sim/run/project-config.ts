/** What can be configured in a project: the default export of `orrery.config.ts`, `.js` or `.mjs`, or the content of `orrery.config.json`. */

type Reporter = 'list' | 'json' | 'junit' | 'html' | 'github' | 'silent';

/** Paths are seen from the folder of the configuration. What is given on the command line goes first. */
export interface ProjectConfig {
  /** Patterns of scenario files, such as `designs/*.ts`; `!pattern` leaves some out. Default: every `*.orrery.ts`, `.js`, `.yaml` of the project. */
  readonly scenarios?: string | readonly string[];
  /** Folder for pages and repro files. Default `orrery-report`. */
  readonly out?: string;
  /** What `orrery run` reports with; `name=path` writes to a file. Default `list`. */
  readonly reporters?: readonly (Reporter | `${Reporter}=${string}`)[];
  /** Threads at most. Default: one for each core. */
  readonly jobs?: number;
  /** Host time that one run of `orrery run` may take, such as `30s`. Default `10m`. */
  readonly limit?: string;
  /** What pages carry. Default `recorded`. */
  readonly pages?: 'recorded' | 'seed';
}

/** Gives back what it is given: with it, an editor knows the fields. */
export const defineConfig = (config: ProjectConfig): ProjectConfig => config;
