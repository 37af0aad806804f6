import { isIPv6 } from 'node:net';
import * as z from 'zod';
import { crossCheck } from '../../src/config/cross-check.js';
import { shortNameSchema } from '../../src/config/name.js';
import { addIssue } from '../../src/config/schema-issues.js';
import { expandPattern, expandPatterns, MAX_EXPANSIONS } from '../../src/drift/host-index/path-patterns.js';
import { ACCESS_LEVELS, type HostSettings } from '../../src/host/settings.js';
import { isJumpList } from '../../src/host/ssh-jump.js';

export const Environment = shortNameSchema('production').refine((text) => text !== 'lab', {
  error: 'is reserved for labs that Medic creates',
});

const ADDRESS_ERROR = 'must be a host name or an IP address';
/** Schema of a host name or IP address. An IPv6 address may be in brackets, as it is written before a port. */
const Address = z
  .string()
  .transform((text) => text.replace(/^\[(.*)\]$/, '$1'))
  .refine((text) => /^[A-Za-z0-9_][A-Za-z0-9._-]*$/.test(text) || isIPv6(text), { error: ADDRESS_ERROR });

const Ssh = z
  .strictObject({
    address: Address.optional().describe('The SSH address, if it differs from the one that the nodes use.'),
    port: z.int().min(1).max(65_535).optional().describe('The SSH port.'),
    user: z
      .string()
      .regex(/^[A-Za-z0-9_][^\s]*$/, { error: 'must be a user name' })
      .optional()
      .describe('The login user.'),
    identity: z
      .string()
      .min(1)
      .optional()
      .describe('A private key file, in addition to those that `ssh` tries by default.'),
    config: z.string().min(1).optional().describe("An SSH config file to use instead of the user's, as with `ssh -F`."),
    jump: z
      .string()
      .max(500)
      .refine((text) => isJumpList(text) && text.split(',').length <= 4, {
        error: 'must be up to four jump hosts, like `user@bastion:22`',
      })
      .optional()
      .describe('The jump hosts, as with `ssh -J`.'),
    jumpIdentity: z.string().min(1).optional().describe('A private key file for the jump hosts.'),
  })
  .describe('the SSH configuration');

const forbid = (key: keyof HostSettings, isWrong: (host: HostSettings) => unknown, message: string) =>
  crossCheck<HostSettings>((host, context) => {
    if (isWrong(host)) addIssue(context, [key], message, {});
  });

export const HOST_FIELDS = {
  name: shortNameSchema('kv-1').describe('The name that tickets show.'),
  address: Address.describe('The address that the nodes use, without a port. `ssh` also connects to it.'),
  transport: z
    .enum(['none', 'local', 'ssh'])
    .default('none')
    .describe('How Medic runs commands on the host. With `none`, it runs none.'),
  ssh: Ssh.optional().describe("Settings that the user's own SSH config does not provide."),
  services: z
    .array(
      z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_.@-]*$/, { error: 'must be a systemd unit name or a container name' }),
    )
    .default([])
    .describe("The host's units or containers, such as `tikv-20160`. Not for `type: service`."),
  access: z
    .enum(ACCESS_LEVELS)
    .optional()
    .describe('What Medic may do on the host. `medic access` prints the script that grants it.'),
  sudo: z.boolean().default(false).describe('Without `access`, whether Medic may use your own sudoers rules.'),
  readAsRoot: z
    .boolean()
    .optional()
    .describe(
      'Set to `false` to keep queries and snapshots from showing files that only root can read, except service logs. The default is `true`.',
    ),
  excludePaths: z
    .array(
      z
        .string()
        .max(200)
        .regex(/^\/[^*\p{Cc}]*(\*+[^*\p{Cc}]*){0,2}$/u, {
          error: 'must be an absolute path with at most two `*`, such as `/etc/app/*.cache`',
        })
        .refine((pattern) => expandPattern(pattern) !== null, {
          error: `may have only the wildcards \`*\`, \`?\`, \`[ab]\`, \`[0-9]\` and \`{a,b}\`, for up to ${MAX_EXPANSIONS} combinations`,
        }),
    )
    .max(100)
    .refine((patterns) => expandPatterns(patterns).length <= 2 * MAX_EXPANSIONS, {
      error: `has more than ${2 * MAX_EXPANSIONS} combinations of \`[ab]\` and \`{a,b}\`: use \`?\` or \`*\` instead`,
    })
    .optional()
    .describe("Files and folders to leave out of Medic's index of the host, such as `/etc/app/*.cache`."),
  systemd: z
    .enum(['system', 'user'])
    .optional()
    .describe("Set to `user` if the units belong to the login user's systemd instance."),
  containers: z.enum(['docker', 'podman']).optional().describe('The container engine, if the nodes run as containers.'),
  container: z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9_.-]{0,254}$/, { error: 'must be a container name, such as `shop-tikv1-1`' })
    .optional()
    .describe(
      'The name of the container, if this host is a container. `transport` then connects to the machine that runs the container.',
    ),
};

const HOST_RULES = [
  forbid(
    'access',
    ({ access, container }) => container && access && access !== 'repair',
    'must be `repair` for a container, because entering it needs root',
  ),
  forbid(
    'container',
    ({ container, systemd, services }) => container && (systemd || services.some((name) => name !== container)),
    'cannot be combined with `services` or `systemd`: the container is the only service of this host',
  ),
  forbid(
    'container',
    ({ container, transport, ssh }) => container && transport === 'ssh' && ssh?.address === undefined,
    'needs `ssh.address`, the address of the machine that runs the container',
  ),
  forbid(
    'containers',
    ({ systemd, containers }) => systemd && containers,
    'cannot be combined with `systemd`: a host runs its services with one or the other',
  ),
  forbid(
    'sudo',
    ({ sudo, systemd }) => sudo && systemd === 'user',
    'cannot be combined with `systemd: user`: user units start without sudo',
  ),
];

const complete = <T extends HostSettings>(host: T): T => ({
  ...host,
  ...(host.access && { sudo: host.systemd !== 'user' }),
  ...(host.container && { services: [host.container], containers: host.containers ?? 'docker' }),
});

/** A host as a service uses it. */
export const Host = z
  .strictObject(HOST_FIELDS)
  .check(...HOST_RULES)
  .describe('a host')
  .transform(complete);

/** A host that is defined once, for all services. */
export const SharedHost = z
  .strictObject({
    ...HOST_FIELDS,
    groups: z.array(z.string().min(1)).default([]).describe('The groups by which services select the host.'),
    environment: Environment.describe('The environment of the host and its services.'),
    autonomy: z
      .enum(['observe', 'ask'])
      .optional()
      .describe(
        'With `ask`, approved repairs may run for alerts that belong to no service, and with `observe` none. By default, only declared services are repaired.',
      ),
    alias: z.string().min(1).optional().describe("Another name, such as the host's full name in an inventory."),
  })
  .check(...HOST_RULES)
  .describe('a host')
  .transform(complete);
