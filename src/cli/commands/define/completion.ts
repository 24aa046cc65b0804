import { Argument, type Command } from 'commander';
import type { Bind } from './shared.ts';

const setupHelp = `
\`halab install-cli\` sets up completion for fish, and for bash if the bash-completion package is
installed. To set it up by hand, run this once:
  bash  echo 'source <(halab completion bash)' >> ~/.bashrc
  zsh   echo 'source <(halab completion zsh)' >> ~/.zshrc
  fish  halab completion fish > ~/.config/fish/completions/halab.fish`;

/**
 * Adds `halab completion` to the command-line parser, with its arguments and help.
 * @param bind A function that creates the command's handler. The handler imports the command's
 * implementation only when the command runs.
 */
export function defineCommand(program: Command, bind: Bind): void {
  program
    .command('completion')
    .addArgument(
      new Argument('<shell>', 'shell that will use the completion script').choices([
        'bash',
        'zsh',
        'fish',
      ]),
    )
    .description('print a shell completion script')
    .addHelpText('after', setupHelp)
    .action(bind(async () => (await import('../completion.ts')).runCompletionCommand));
}
