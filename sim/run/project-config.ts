/**
 * The project configuration: the default export of `orrery.config.ts`, `.js` or `.mjs`, or the content of
 * `orrery.config.json`.
 */

type Reporter = 'list' | 'json' | 'junit' | 'html' | 'github' | 'silent';

/** The settings of a project. Paths are relative to the configuration file. Command-line flags take precedence. */
export interface ProjectConfig {
  /**
   * Glob patterns for scenario files, such as `designs/*.ts`. A pattern that starts with `!` excludes files.
   * @defaultValue Every `*.orrery.ts`, `.js` and `.yaml` file in the project.
   */
  readonly scenarios?: string | readonly string[];
  /**
   * The output folder for HTML reports and repro files.
   * @defaultValue `'orrery-report'`
   */
  readonly out?: string;
  /**
   * The reporters of `orrery run`. `name=path` writes to a file.
   * @defaultValue `['list']`
   */
  readonly reporters?: readonly (Reporter | `${Reporter}=${string}`)[];
  /**
   * The maximum number of worker threads.
   * @defaultValue One per CPU core.
   */
  readonly jobs?: number;
  /**
   * The maximum wall-clock time for each run of `orrery run`, such as `30s`.
   * @defaultValue `'10m'`
   */
  readonly timeout?: string;
  /**
   * The content of HTML reports: the `recorded` trace, or only the `seed`, from which the browser replays the run.
   * @defaultValue `'recorded'`
   */
  readonly pages?: 'recorded' | 'seed';
}

/** Returns its argument unchanged. It gives editors the type of the configuration. */
export const defineConfig = (config: ProjectConfig): ProjectConfig => config;
