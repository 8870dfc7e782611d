/** Shell completion scripts. They call `orrery` for the candidates, which commands/completion.ts computes. */
import { ConfigError } from '../../sim/base/errors.ts';

/**
 * Bash splits words at `=` and replaces only the text after it. It completes file names itself only if there is no
 * other candidate, so the script adds them otherwise. The script works with Bash 3.2, which macOS ships; `compopt` is
 * newer, but optional.
 */
const BASH = `###-begin-orrery-completions-###
# Installation: orrery completion bash >> ~/.bashrc
_orrery_completions() {
  local word glued= files= current answer
  local -a words=()
  for word in "\${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
    if [[ \${#words[@]} -gt 0 && ( $word == [=:] || $glued ) ]]; then
      words[\${#words[@]}-1]+=$word
    else
      words+=("$word")
    fi
    [[ $word == [=:] ]] && glued=1 || glued=
  done
  current=\${words[\${#words[@]}-1]}
  COMPREPLY=()
  while IFS= read -r answer; do
    if [[ -z $answer ]]; then
      files=1
    elif [[ $COMP_WORDBREAKS == *=* && $current == *=* ]]; then
      COMPREPLY+=("\${answer#"\${current%=*}="}")
    else
      COMPREPLY+=("$answer")
    fi
  done < <(orrery --get-yargs-completions "\${words[@]}" 2>/dev/null)
  [[ \${#COMPREPLY[@]} -gt 0 ]] || return 0
  if [[ $files ]]; then
    compopt -o filenames 2>/dev/null
    while IFS= read -r answer; do COMPREPLY+=("$answer"); done < <(compgen -f -- "\${current##*=}")
  elif [[ \${COMPREPLY[0]} == *= ]]; then
    compopt -o nospace 2>/dev/null
  fi
  return 0
}
complete -o bashdefault -o default -F _orrery_completions orrery
###-end-orrery-completions-###`;

const ZSH = `#compdef orrery
###-begin-orrery-completions-###
# Installation: orrery completion zsh >> ~/.zshrc
_orrery() {
  local -a answers
  answers=("\${(@f)$(orrery --get-yargs-completions "\${(@Q)words[1,CURRENT]}" 2>/dev/null)}")
  if [[ -n $answers[1] ]]; then
    compadd -S '' -- \${(M)answers:#*=}
    compadd -- \${answers:#*=}
  else
    compadd -- \${answers:#}
    compset -P '*='
    _files
  fi
}
if [[ $zsh_eval_context[-1] == loadautofunc ]]; then
  _orrery "$@"
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit }
  compdef _orrery orrery
fi
###-end-orrery-completions-###`;

const FISH = `# Installation: orrery completion fish > ~/.config/fish/completions/orrery.fish
function __orrery_completions
  set -l current (commandline -ct)
  set -l answers (orrery --get-yargs-completions (commandline -opc) "$current" 2>/dev/null)
  string match -v -- '' $answers
  contains -- '' $answers; and __fish_complete_path "$current"
end
complete -c orrery -f -a '(__orrery_completions)'`;

const SCRIPTS: Readonly<Record<string, string>> = { bash: BASH, zsh: ZSH, fish: FISH };
export const SHELLS = Object.keys(SCRIPTS);

/**
 * Returns the script for the named shell, or for the shell detected from the environment.
 * @throws ConfigError if the shell is not supported.
 */
export function completionScript(shell: string | undefined, env: NodeJS.ProcessEnv): string {
  const used = `${env['SHELL'] ?? ''} ${env['ZSH_NAME'] ?? ''}`;
  const name = shell ?? ['zsh', 'fish'].find((one) => used.includes(one)) ?? 'bash';
  const script = Object.hasOwn(SCRIPTS, name) ? SCRIPTS[name] : undefined;
  if (script === undefined) throw new ConfigError('shell', name, `one of ${SHELLS.join(', ')}`);
  return script;
}
