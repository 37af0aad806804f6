import type { Target } from '../../../../src/domain/ids.js';
import {
  type CommandClass,
  type CommandClassifier,
  UNKNOWN_MUTATION,
  type Word,
} from '../../../../src/policy/classifier.js';
import { classifyNodeStart, classifyNodeStop } from '../effects.js';
import type { Service } from '../manager.js';

/** Covers only changes to a node's unit. Other `systemctl` commands fall through to later classifiers. */
export const buildSystemctlClassifiers = (
  units: () => readonly Service[],
  { areUndeclared }: { readonly areUndeclared?: true } = {},
): readonly CommandClassifier[] => {
  const classify = (words: readonly Word[], host: string | null) =>
    classifySystemctl(words, listUnitsOnHost(units(), host));
  const listDeclaredUnits = (host: string) =>
    listUnitsOnHost(areUndeclared ? [] : units(), host).flatMap(({ name, systemd }) =>
      systemd === 'user' ? [] : name,
    );
  return [
    { program: 'systemctl', classify: ({ words }, host) => classify(words, host), listDeclaredUnits },
    {
      program: 'sudo',
      classify: ({ words }, host) =>
        words[1]?.text === '-n' && words[2]?.text === 'systemctl' && words[3]?.text !== '--user'
          ? classify(words.slice(2), host)
          : null,
    },
  ];
};

/** Returns the units on a host, or all units if the host is unknown. A wrapper such as `ssh` may lead to any host. */
const listUnitsOnHost = (units: readonly Service[], host: string | null): readonly Service[] =>
  host === null ? units : units.filter((unit) => unit.host === host);

function classifySystemctl(words: readonly Word[], units: readonly Service[]): CommandClass | null {
  if (words.some((word) => word.dynamic || word.multi)) return null;
  const isOfUser = words[1]?.text === '--user';
  const texts = words.slice(isOfUser ? 2 : 1).map(({ text }) => text);
  const named = units.filter(({ name }) => texts.some((text) => canMatchUnit(text, name)));
  const [unit, second] = named;
  if (!unit || texts.some((text) => READ_ONLY_SUBCOMMANDS.test(text))) return null;
  const isSameScope = isOfUser === (unit.systemd === 'user');
  const isOne = isSameScope && second === undefined && canMatchUnit(texts.at(-1) ?? '', unit.name);
  const subcommand = texts.slice(0, isOne ? -1 : 1).join(' ');
  if (isOne && /^(start|kill --signal=CONT)$/.test(subcommand)) return classifyNodeStart(unit.node);
  if (isOne && /^(stop|restart)$/.test(subcommand)) return classifyNodeStop(unit.node);
  return classifyBroadChange(
    named.map(({ node }) => node),
    subcommand,
  );
}

const READ_ONLY_SUBCOMMANDS = /^(status|show|cat|is-[a-z]+|list-[a-z-]+)$/;

/** A pattern may match any unit, and a slice or target may contain any unit. */
const canMatchUnit = (text: string, unit: string): boolean =>
  text.replace(/\.service$/, '') === unit || /[*?[]|\.(slice|target)$/.test(text);

/**
 * A command that names several units or has an unknown subcommand affects these nodes and possibly others.
 * A reload runs whatever the unit says, so its effect is unknown unless the step declares that it stops nothing.
 */
function classifyBroadChange(nodes: readonly Target[], subcommand: string): CommandClass {
  const takesAway = ['start', 'reload'].includes(subcommand) ? [] : nodes;
  const influence = { touches: nodes, takesAway, unknown: true } as const;
  return { ...UNKNOWN_MUTATION, influence };
}
