/** Generates the command-line reference from the command definitions. */
import { optionGroupsOf, optionsOf, positionalsOf, type KnownOption } from '../../cli/args/known-options.ts';
import { EXAMPLES } from '../../cli/commands/examples.ts';
import { COMMAND_GROUPS, COMMANDS, type Command } from '../../cli/commands/registry.ts';
import { ExitCode } from '../../cli/host/exit-codes.ts';

const EXIT_CODES: Readonly<Record<keyof typeof ExitCode, string>> = {
  asExpected: 'Success: every scenario had its expected outcome, or the search found no failure',
  violated:
    'A check was violated, an expected violation did not occur, no load met the SLOs, or one failure takes the service down or loses data',
  usage:
    'Invalid usage, configuration, scenario, fault or repro file; an error in scenario code; or a file could not be written',
  undecided: 'A check could not be decided, and none was violated',
  nothingMatched: 'Nothing ran: no scenario matched, or no fault applies to the scenario',
  diverged: 'A replay or a repeated run differed from the original',
  internal: 'An internal error in Orrery',
  interrupted: 'The command was interrupted, for example by Ctrl-C',
};

/** Returns the Markdown pages by path. */
export function commandPages(): Record<string, string> {
  const sections = [
    '# Commands',
    'This page is generated from the command definitions. `orrery help <command>` prints the same information.',
    ...Object.entries(COMMAND_GROUPS).map(([task, commands]) =>
      table(
        [task, 'Description'],
        commands.map(({ name, describe }) => [`[\`orrery ${name}\`](#orrery-${name})`, prose(describe)]),
      ),
    ),
    ...COMMANDS.flatMap(commandSection),
    '## Global options',
    optionTable(optionsOf()),
    '## Exit codes',
    table(
      ['Code', 'Meaning'],
      Object.entries(EXIT_CODES).map(([name, meaning]) => [String(ExitCode[name as keyof typeof ExitCode]), meaning]),
    ),
  ];
  return { 'docs/reference/commands.md': `${sections.join('\n\n')}\n` };
}

function commandSection(command: Command): readonly string[] {
  const global = optionsOf().map(({ name }) => name);
  const options = optionsOf(command).filter(({ name }) => !global.includes(name));
  const positionals = positionalsOf(command).map((one) => [
    code(one.name),
    description(one),
    command.usage.includes(`<${one.name}`)
      ? 'required'
      : one.name === command.inferred
        ? 'the project’s only scenario'
        : defaultText(one),
  ]);
  const examples = (EXAMPLES[command.name] ?? []).map(([line, purpose]) => `# ${purpose}\n${line}`);
  return [
    `## orrery ${command.name}`,
    `${prose(command.describe)}.`,
    fenced('text', `orrery ${command.usage}${options.length > 0 ? ' [options]' : ''}`),
    ...(positionals.length > 0 ? [table(['Argument', 'Description', 'Default'], positionals)] : []),
    ...optionTables(command, options),
    ...(examples.length > 0 ? [fenced('sh', examples.join('\n\n'))] : []),
  ];
}

/** Groups the options as the command's help does. */
function optionTables(command: Command, options: readonly KnownOption[]): readonly string[] {
  const groups = Object.entries(optionGroupsOf(command));
  const tables = groups.flatMap(([heading, names]) => [
    `**${heading}**`,
    optionTable(names.flatMap((name) => options.filter((option) => option.name === name))),
  ]);
  const others = options.filter(({ name }) => !groups.some(([, names]) => names.includes(name)));
  if (others.length === 0) return tables;
  return [...tables, ...(groups.length > 0 ? ['**Other options:**'] : []), optionTable(others)];
}

const optionTable = (options: readonly KnownOption[]): string =>
  table(
    ['Option', 'Description', 'Default'],
    options.map((option) => [
      [option.name, ...option.aliases].map((name) => code(name.length === 1 ? `-${name}` : `--${name}`)).join(', '),
      description(option),
      defaultText(option),
    ]),
  );

const description = ({ description: text, choices }: KnownOption): string =>
  choices === undefined ? prose(text) : `${prose(text)}. One of ${choices.map(code).join(', ')}`;

function defaultText({ isRequired, isFlag, isOn, defaultValue, defaultDescription }: KnownOption): string {
  if (isRequired) return 'required';
  if (defaultDescription !== undefined) return prose(defaultDescription);
  if (defaultValue === undefined) return '';
  if (isFlag) return isOn ? 'on' : 'off';
  return code(String(defaultValue));
}

const code = (text: string): string => `\`${text}\``;
const fenced = (language: string, text: string): string => `\`\`\`${language}\n${text}\n\`\`\``;

/** Converts help text to Markdown: flags become code, and characters with a meaning in Markdown are escaped. */
const prose = (text: string): string => text.replace(/[*<]/g, String.raw`\$&`).replace(/--[a-z-]+/g, code);

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |`)
    .join('\n');
