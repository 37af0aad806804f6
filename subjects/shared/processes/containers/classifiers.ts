import { VIEW } from '../../../../src/host/container/paths.js';
import {
  type CommandClass,
  type CommandClassifier,
  UNKNOWN_MUTATION,
  type Word,
} from '../../../../src/policy/classifier.js';
import { classifyNodeStart, classifyNodeStop } from '../effects.js';
import type { Service } from '../manager.js';

/** Covers only changes to a node's container. Other commands fall through to later classifiers. */
export const buildContainerClassifiers = (services: () => readonly Service[]): readonly CommandClassifier[] => {
  const on = (host: string | null) =>
    services().filter((service) => host === null || getEngineHost(service) === findEngineHost(host));
  // If a host is a container, resolve it to the machine that runs it. A `docker` or `podman` command in one container
  // can act on any container on that machine.
  const findEngineHost = (host: string) => services().find((one) => one.host === host)?.machine?.host ?? host;
  return [
    ...ENGINES.map(
      (program): CommandClassifier => ({
        program,
        classify: ({ words }, host) => classifyEngine(words, on(host)),
      }),
    ),
    {
      program: 'sudo',
      classify: ({ words }, host) =>
        words[1]?.text === '-n' && ENGINES.includes(words[2]?.text ?? '')
          ? classifyEngine(words.slice(2), on(host))
          : null,
    },
    {
      program: 'kill',
      classify: ({ words, carried }) => {
        if (!carried || words.map(({ text }) => text).join(' ') !== RESUME_COMMAND) return null;
        const service = on(carried.from).find(({ name }) => name === carried.into);
        return service ? classifyNodeStart(service.node) : null;
      },
    },
    {
      program: 'pkill',
      classify: ({ words }, host) => {
        const service = services().find((one) => one.machine && one.host === host);
        const isResume = words.map(({ text }) => text).join('\n') === RESUME_FROM_VIEW.replaceAll(' ', '\n');
        return service && isResume ? classifyNodeStart(service.node) : null;
      },
    },
  ];
};

/**
 * Command that resumes the main process of a container that Medic treats as a host. It does not depend on any program
 * in the container's image.
 */
export const RESUME_FROM_VIEW = `pkill -CONT --pidfile ${VIEW.pidFile}`;

/** Command that resumes a container's main process. It must be run inside the container. */
export const RESUME_COMMAND = 'kill -CONT 1';

const getEngineHost = ({ host, machine }: Service): string => machine?.host ?? host;

const ENGINES: readonly string[] = ['docker', 'podman'];

function classifyEngine(words: readonly Word[], services: readonly Service[]): CommandClass | null {
  if (words.some((word) => word.dynamic || word.multi)) return null;
  const [engine, ...texts] = words.map(({ text }) => text);
  const named = services.filter((service) => service.engine === engine && texts.includes(service.name));
  const [service] = named;
  if (service && texts.join('\n') === ['exec', service.name, 'sh', '-c', RESUME_COMMAND].join('\n'))
    return classifyNodeStart(service.node);
  if (!service || !MUTATING_SUBCOMMANDS.test(texts[0] ?? '')) return null;
  const subcommand = texts.slice(0, -1).join(' ');
  if (named.length === 1 && texts.at(-1) === service.name) {
    if (/^(start|unpause)$/.test(subcommand)) return classifyNodeStart(service.node);
    if (/^(stop|restart)$/.test(subcommand)) return classifyNodeStop(service.node);
  }
  const nodes = named.map(({ node }) => node);
  return { ...UNKNOWN_MUTATION, influence: { touches: nodes, takesAway: nodes, unknown: true } };
}

const MUTATING_SUBCOMMANDS = /^(start|stop|restart|kill|pause|unpause|rm|update|rename|checkpoint|restore)$/;
