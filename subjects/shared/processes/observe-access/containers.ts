import { quoteIfNeeded } from '../../../../src/util/quote.js';
import { buildShellScript } from '../../../../src/util/shell-file.js';
import { buildResumeArguments, getEngineCommand } from '../containers.js';
import { findLineSuffix, type HostAccess, type HostServices } from '../manager.js';

/**
 * Returns the `docker` or `podman` arguments that sudo must allow so that Medic can repair these containers, read their
 * logs, and see whether others stopped with them.
 */
const getRepairArguments = (services: readonly string[]): readonly string[] =>
  services
    .map(quoteIfNeeded)
    .flatMap((name) => [`start ${name}`, `unpause ${name}`, buildResumeArguments(name), `logs --tail 20 ${name}`])
    .concat('ps --all --quiet');

/** Checks whether commands need `sudo`. They never do if the host is a container, where they already run as root. */
const usesSudo = ({ sudo, container }: HostServices): boolean => sudo && container === undefined;

export function buildEngineAccessCommand(host: HostServices): string {
  const { services, containers = 'docker' } = host;
  const sudo = usesSudo(host);
  const script = buildShellScript('subjects/shared/processes/observe-access/containers.sh', {
    engine: containers,
    engine_command: getEngineCommand({ sudo, engine: containers }).split(' '),
    containers: services,
  });
  const questions = getRepairArguments(services).map((repair, at) => `report_if_allowed ${at} ${repair}`);
  return [script, ...(sudo ? questions : [])].join('\n');
}

export function parseEngineAccess(host: HostServices, output: string): HostAccess {
  const { services, containers } = host;
  const sudo = usesSudo(host);
  const version = findLineSuffix(output, 'version ');
  const states = services.map((name) => ({ name, state: findLineSuffix(output, `container ${name} `) }));
  const missing = states.filter(({ state }) => state === null).map(({ name }) => name);
  const kept =
    sudo && !host.access
      ? getRepairArguments(services).find((_, at) => !output.includes(`allowed ${at}\n`))
      : undefined;
  const seen = [
    `as ${findLineSuffix(output, 'user ') ?? 'an unknown user'}`,
    version ?? `no ${containers}`,
    ...states.map(({ name, state }) => `${name} ${state ?? 'unknown'}`),
  ];
  if (version === null)
    return { seen, advice: `install ${containers}, or configure the service manager that this host uses` };
  if (missing.length > 0) {
    const right = sudo
      ? `the user can run \`${containers} inspect\` with passwordless sudo`
      : 'the containers belong to the login user';
    return { seen, advice: `check that this host has a container named ${missing.join(', ')}, and that ${right}` };
  }
  const advice = kept === undefined ? null : `allow the user to run \`${containers} ${kept}\` with passwordless sudo`;
  return { seen, advice };
}
