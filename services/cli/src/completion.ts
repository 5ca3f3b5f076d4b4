/** Completion for shells. Each script asks `starling completion`, so it stays right after an upgrade. */
import type { Command } from './command.ts';

export const completionScripts = {
  bash: `_starling() {
  mapfile -t COMPREPLY < <(starling completion bash -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _starling starling
`,
  zsh: `#compdef starling
_starling() {
  local -a candidates
  candidates=(\${(f)"$(starling completion zsh -- "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  compadd -a candidates || _files
}
if [[ $funcstack[1] == _starling ]]; then _starling; else compdef _starling starling; fi
`,
  fish: `function __starling_candidates
  set -l word (commandline -ct)
  starling completion fish -- (commandline -opc)[2..] "$word" 2>/dev/null
end
complete -c starling -f -n 'count (__starling_candidates) >/dev/null' -a '(__starling_candidates)'
`,
} as const;

/**
 * Returns the candidates for the last word. `words` are the words after `starling`. Without candidates, the shell
 * completes file names.
 */
// oxlint-disable-next-line complexity
export function completeWords(commands: readonly Command[], words: readonly string[]): string[] {
  const typed = words.slice(words[0] === 'help' && words.length > 1 ? 1 : 0, -1);
  const current = words.at(-1) ?? '';
  let command: Command | undefined;
  let below = commands;
  for (const word of typed) {
    const named = below.find(({ name }) => name === word);
    command = named ?? command;
    below = named?.subcommands ?? [];
  }
  const flags = command?.flags ?? {};
  const previous = typed.at(-1) ?? '';
  if (typed.includes('--') || (previous.startsWith('--') && flags[previous.slice(2)]?.value !== undefined)) return [];
  const [firstArgument] = previous === command?.name ? Object.values(command.arguments ?? {}) : [];
  const candidates = current.startsWith('-')
    ? [...Object.keys(flags), 'help'].map((name) => `--${name}`)
    : [
        ...below.flatMap(({ name, group }) => (group === 'Unlisted' && command === undefined ? [] : name)),
        ...(firstArgument?.choices ?? []),
        ...(words.length === 1 ? ['help'] : []),
      ];
  return candidates.filter((candidate) => candidate.startsWith(current)).sort();
}
