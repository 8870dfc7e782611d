/** The guesses about the commands that a container runs. */
import { posix } from 'node:path';
import type { Rule } from './rule.ts';

/** A rule that applies to the commands which match a pattern. */
interface CommandRule extends Rule {
  readonly pattern: RegExp;
}

export const UNKNOWN_CONDITION: Rule = {
  name: 'unknown-condition',
  description:
    'In a condition that the files do not decide, a command succeeds, a file is missing and two values differ.',
};

export const WAITER: CommandRule = {
  name: 'waiter',
  description:
    'An unreadable tool with a name such as `wait-for-it.sh` waits for a service, and then runs its last arguments.',
  pattern: /^(?:wait(?:[-_][\w-]+)?(?:\.sh)?|dockerize)$/,
};

const AWAITED_COMMAND = /^(?:--|node|npm|npx|yarn|pnpm|sh|bash|go|air|make|\.?(?:\/[\w-]+)+)$/;

export function commandAfterWaiter(args: readonly string[]): readonly string[] {
  const start = args.includes('--') ? args.indexOf('--') : args.findIndex((word) => AWAITED_COMMAND.test(word));
  return start < 0 ? [] : args.slice(args[start] === '--' ? start + 1 : start);
}

export const BASE_ENTRYPOINT: CommandRule = {
  name: 'base-entrypoint',
  description: 'A `docker-entrypoint.sh` that is not in the project belongs to the base image, and runs its arguments.',
  pattern: /^docker-entrypoint\.sh$/,
};

export const PROCESS_MANAGER: CommandRule = {
  name: 'process-manager',
  description: 'PM2 and forever run one instance of the only script that their arguments or their configuration name.',
  pattern: /^(?:pm2(?:-runtime|-dev|-docker)?|forever)$/,
};

/** Returns the file that a process manager starts, if its arguments or its configuration name exactly one. */
export function managedFile(args: readonly string[], read: (path: string) => string | undefined): string | undefined {
  const file = args.find((word) => /\.(?:[cm]?[jt]s|json|ya?ml)$/.test(word)) ?? '';
  if (!/\.config\.|\.(?:json|ya?ml)$/.test(file)) return file || undefined;
  const scripts = [...(read(file) ?? '').matchAll(/\bscript["']?\s*:\s*["']?([\w./-]+\.[cm]?[jt]s)\b/g)];
  return scripts.length === 1 ? scripts[0]?.[1] : undefined;
}

export const DEFAULT_COMMAND: Rule = {
  name: 'default-command',
  description: 'A Node container without a command runs `npm start`.',
};

export const NODE_ENTRYPOINT: CommandRule = {
  name: 'node-entrypoint',
  description:
    'A command that starts with a JavaScript file or an option is given to `node`, as the official images do.',
  pattern: /^-|\.[cm]?js$/,
};

export const INSTALLATION: CommandRule = {
  name: 'installation',
  description:
    'Commands that install packages, lint, or remove build outputs or files of the project, such as `npm ci`, are skipped.',
  pattern:
    /^(?:npm (?:ci|i|install|rebuild)|yarn(?: install| --[\w-]+|$)|pnpm (?:i|install)|corepack|rimraf|rm|del-cli|eslint|prettier|apk|apt(?:-get)?|docker(?:-compose)?|go (?:mod|get|vet|fmt|version|env)|golangci-lint)(?: |$)/,
};

/** An `rm` of these belongs to the installation or build that would create them again. */
export const INSTALLED_PATH: RegExp =
  /^(?!\.\.)(?:.*\/)?(?:node_modules|dist|build|out|lib|bin|generated|\.next)(?:\/|$)/;

export const BUILD_STEP: CommandRule = {
  name: 'build-step',
  description: 'Compilers, bundlers and code generators, such as `tsc` and `sqlc`, are skipped.',
  pattern:
    /^(?:tsc|tsc-alias|tspc|tsdown|rollup|copyfiles|cpx|cpy|ncp|shx|tsup|swc|babel|webpack|esbuild|cp|mkdir|(?:nest|next|turbo(?: run)?) build|(?:prisma|drizzle-kit|go) generate|prisma (?:format|validate)|swag|sqlc|templ|wire|buf|protoc|oapi-codegen)(?: |$)/,
};

export const FRONT_END: CommandRule = {
  name: 'front-end',
  description: 'The development servers of front ends, such as `vite` and `next dev`, are left out.',
  pattern:
    /^(?:vite|react-scripts|ng|vue-cli-service|webpack(?:-dev-server| serve)|(?:next|nuxt|astro) dev|serve|prisma studio|storybook)(?: |$)/,
};

export const SOURCE_FOR_OUTPUT: Rule = {
  name: 'source-for-output',
  description: 'A missing build output, such as `dist/main.js`, is replaced by its TypeScript source.',
};

/** Returns the usual places of the source of a build output. Nest and Nx build all applications into one folder. */
export const usualSourcesOf = (output: string): readonly string[] => [
  output.replace(/\/dist\/(apps\/[^/]+)\/(?:src\/)?(.*?)(?:\.js)?$/, '/$1/src/$2.ts'),
  output.replace(/\/(?:dist|build)\/(?:src\/)?(.*?)(?:\.js)?$/, '/src/$1.ts'),
];

export const MIGRATION_FILES: Rule = {
  name: 'migration-files',
  description:
    'A migration tool that cannot run, such as Prisma or goose, is replaced by the SQL files that it would apply.',
};

export const SETUP_STEP: CommandRule = {
  name: 'setup-step',
  description:
    'A job with `migrat`, `seed` or `schema` in its name or command is a set-up step, if all servers wait for it.',
  pattern: /migrat|seed|schema/i,
};

export const MIGRATION_IMAGE: CommandRule = {
  name: 'migration-entrypoint',
  description: 'An image named `migrate`, `goose` or `atlas` has that tool as its entry point.',
  pattern: /(?:^|\/)(migrate|goose|atlas)(?:-docker)?(?:[:@]|$)/,
};

export const PREBUILT_EXECUTABLE: CommandRule = {
  name: 'prebuilt-executable',
  description:
    'A copied executable that no command builds is the Go package of that name, or the only one on a plain image.',
  pattern: /golang|alpine(?::|$)|scratch|distroless|debian|ubuntu|busybox/,
};

export const TIME_ZONES: CommandRule = {
  name: 'time-zones',
  description:
    'A Go program that mentions time zones is built with the tag `timetzdata`, in place of the zone files of its image.',
  pattern: /LoadLocation\(|time_?zone["=]|"TZ"/i,
};

export const toolOf = (words: readonly string[]): string => posix.basename(words[0] ?? '');
