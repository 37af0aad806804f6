import type { Command } from '@commander-js/extra-typings';
import { findSubcommand } from './find-command.js';
import { formatCliCommand } from './format-command.js';

const COMMAND_PATTERN = /`\.\/medic ([^`]+)`/g;

/**
 * Rewrites the commands in an error's next step to use the same home directory and medic.yaml as the command that
 * failed.
 */
export function formatNextStep(
  next: string,
  { program, verb }: { readonly program: Command; readonly verb: Command },
): string {
  const given = (option: string, words: string) => {
    const value = verb.getOptionValue(option);
    return typeof value === 'string' && acceptsOption(program, words, option) ? { [option]: value } : {};
  };
  return next.replace(
    COMMAND_PATTERN,
    (_, words: string) => `\`${formatCliCommand(words, { ...given('home', words), ...given('config', words) })}\``,
  );
}

function acceptsOption(program: Command, words: string, option: string): boolean {
  if (words.includes(` --${option}`) || / --help\b/.test(words)) return false;
  return findSubcommand(program, words.split(' ')).verb.options.some(({ long }) => long === `--${option}`);
}
