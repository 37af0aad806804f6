import { quote } from '../util/quote.js';
import type { Host } from './host.js';
import { Link } from './link.js';
import type { SshSettings } from './settings.js';
import { getConnections } from './ssh-connections.js';
import { formatJumpOption } from './ssh-jump.js';
import { createSupervisedHost, type HostShell, LOGIN_SHELL } from './supervised.js';

export interface SshHostOptions extends SshSettings {
  readonly name: string;
  /** Destination for `ssh`: a host name, an address, or an alias from the user's SSH configuration. */
  readonly address: string;
  /** The local host that runs `ssh`, with the HOME and SSH agent of the user who started Medic. */
  readonly from: Host;
  /** @default The login user's bash. */
  readonly shell?: HostShell;
  /** Environment of the background `ssh` whose connection is shared (ControlMaster). If omitted, none starts. */
  readonly sharingEnv?: Readonly<Record<string, string>>;
}

/**
 * Options for `ssh`. It runs non-interactively, so it must not prompt for a password or accept a new host key. The
 * timeouts keep a host that is down, or goes down mid-command, from blocking a query.
 */
const formatOptions = (patience: number): string =>
  `-T -o BatchMode=yes -o ConnectTimeout=${5 * patience} -o StrictHostKeyChecking=yes -o ServerAliveInterval=3 -o ServerAliveCountMax=${2 * patience}`;

const linksByServer = new Map<string, Link>();

/** Directory in which a remote host records the repair commands that it has run. It is in the XDG state directory. */
export const JOURNAL_DIR = '.local/state/medic/journal';

/** Runs commands on another machine through the local `ssh`, using the user's keys, jump hosts and known hosts. */
export function createSshHost({
  name,
  address,
  from,
  shell = LOGIN_SHELL,
  sharingEnv,
  ...login
}: SshHostOptions): Host {
  const server = `${address}:${login.port ?? 22}`;
  const link = linksByServer.get(server) ?? new Link();
  linksByServer.set(server, link);
  // Compression spans a connection, so the scripts that wrap every command cost few bytes after the first.
  const buildLogin = (options: string, patience = link.patience) =>
    `ssh ${formatOptions(patience)} -o Compression=yes ${options}${formatLoginOptions(login, patience)} -- ${quote(address)}`;
  const create = (options: string, onStart?: () => void, through = from) =>
    createSupervisedHost({
      name,
      journalDir: JOURNAL_DIR,
      isRemote: true,
      ...shell,
      enter: `${buildLogin(options)} ${shell.enter}`,
      from: through,
      link,
      onStart,
      explain: (output) => explainSshFailure(name, output),
    });
  const plain = create('');
  const connections = sharingEnv && getConnections({ server, link, buildLogin, env: sharingEnv });
  const entry = [name, buildLogin('', 1), shell.enter, shell.preamble].join('\n');
  return {
    ...plain,
    unshared: { ...plain, run: (request, signal) => create('-o ControlPath=none').run(request, signal) },
    listOwnLogins: connections && (() => connections.ownLogins),
    logInForSteps: connections && (() => connections.logInForSteps()),
    run(request, signal) {
      if (!connections) return create('').run(request, signal);
      // A container is entered anew for each command, because it may have been replaced.
      const fitsShell = shell === LOGIN_SHELL && request.input === undefined;
      return connections.run({
        ...request,
        isPeriodic: fitsShell && request.isPeriodic,
        isBrief: fitsShell && request.isBrief,
        entry,
        signal,
        run: (...route) => create(...route).run(request, signal),
      });
    },
  };
}

const formatLoginOptions = (
  { port, user, identity, config, jump, jumpIdentity }: SshSettings,
  patience: number,
): string =>
  [
    config === undefined ? '' : ` -F ${quote(config)}`,
    port === undefined ? '' : ` -p ${port}`,
    user === undefined ? '' : ` -l ${quote(user)}`,
    identity === undefined ? '' : ` -i ${quote(identity)}`,
    formatJumpOption({ jump, jumpIdentity, config }, formatOptions(patience)),
  ].join('');

/** Known errors from `ssh` or the remote shell, with advice for each. Other errors are shown unchanged. */
const KNOWN_ERRORS: readonly (readonly [RegExp, (name: string) => string])[] = [
  [
    /HOST IDENTIFICATION HAS CHANGED/,
    (name) =>
      `the host key for ${name} has changed. If the host was reinstalled, remove the old key with \`ssh-keygen -R\` and log in once manually; otherwise this may be a man-in-the-middle attack`,
  ],
  [
    /Host key verification failed/,
    (name) => `the host key for ${name} is not known on this machine: log in once manually and verify the fingerprint`,
  ],
  [
    /Permission denied \(/,
    (name) => `${name} denied SSH access to this user: add the public key to ~/.ssh/authorized_keys on that host`,
  ],
  [/bash: (command )?not found|Command not found/i, (name) => `bash was not found on ${name}; Medic requires it`],
];

function explainSshFailure(name: string, output: string): string {
  const [, explain] = KNOWN_ERRORS.find(([pattern]) => pattern.test(output)) ?? [];
  return explain?.(name) ?? (output.split('\n').at(-1) || `${name} returned no output`);
}
