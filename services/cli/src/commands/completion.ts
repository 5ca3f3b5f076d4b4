/** `starling completion`: prints the script that completes commands and flags in a shell. */
import { defineCommand } from '../command.ts';
import { completionScripts } from '../completion.ts';
import { commandExitCodes } from '../usage.ts';

export const completion = defineCommand({
  name: 'completion',
  group: 'Programs',
  summary: 'print the completion script for a shell',
  details:
    'Put "source <(starling completion bash)" into ~/.bashrc, the same for zsh into ~/.zshrc, or "starling completion fish | source" into config.fish.',
  arguments: { shell: { help: 'the name of a shell', required: true, choices: Object.keys(completionScripts) } },
  async run({ shell }): Promise<number> {
    process.stdout.write(completionScripts[shell as keyof typeof completionScripts]);
    return commandExitCodes.done;
  },
});
