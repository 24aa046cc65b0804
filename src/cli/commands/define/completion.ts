import { Argument, type Command } from 'commander';
import type { Bind } from './kit.ts';

const places = `
\`halab command\` sees to it for fish, and for bash with the package bash-completion. By hand, once:
  bash  echo 'source <(halab completion bash)' >> ~/.bashrc
  zsh   echo 'source <(halab completion zsh)' >> ~/.zshrc
  fish  halab completion fish > ~/.config/fish/completions/halab.fish`;

/** What "halab completion" takes, and its help. */
export function define(program: Command, bind: Bind): void {
  program
    .command('completion')
    .addArgument(new Argument('<shell>', 'which shell').choices(['bash', 'zsh', 'fish']))
    .description('print what completes the words of halab in your shell')
    .addHelpText('after', places)
    .action(bind(async () => (await import('../completion.ts')).completion));
}
