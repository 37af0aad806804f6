import { isIPv6 } from 'node:net';
import * as z from 'zod';
import { differ, name } from '../../src/config/name.js';
import { phrase } from '../../src/config/phrase.js';
import { Source } from '../../src/config/source.js';
import { Tools, type ToolsConfig } from '../../src/config/tools.js';
import { dotted } from '../../src/config/yaml-source.js';
import { AUTONOMY, type Autonomy } from '../../src/policy/policy-file.js';
import type { SubjectSettings } from '../../src/subject/settings.js';
import { SUBJECT_TYPES } from '../../subjects/registry.js';

const ADDRESS = 'must be a host name or an IP address';
/** An IPv6 address may stand in the brackets that it has before a port. */
const Address = z
  .string()
  .transform((text) => text.replace(/^\[(.*)\]$/, '$1'))
  .refine((text) => /^[A-Za-z0-9_][A-Za-z0-9._-]*$/.test(text) || isIPv6(text), { error: ADDRESS });

const Ssh = z
  .strictObject({
    /** When it is not the one by which members are addressed. */
    address: Address.optional(),
    port: z.int().min(1).max(65_535).optional(),
    user: z
      .string()
      .regex(/^[A-Za-z0-9_][^\s]*$/, { error: 'must be the name of a user' })
      .optional(),
    /** The file of a private key, beside those that `ssh` tries by itself. */
    identity: z.string().min(1).optional(),
    /** A configuration of `ssh` in place of the user's own (`ssh -F`): known hosts, jump hosts and all the rest. */
    config: z.string().min(1).optional(),
  })
  .describe('the way by ssh');

const Host = z
  .strictObject({
    name: name('kv-1'),
    /** As PD and the stores are addressed, without a port; where `ssh` connects to. */
    address: Address,
    transport: z.enum(['none', 'local', 'ssh']).default('none'),
    /** What the user's own configuration of `ssh` does not say. */
    ssh: Ssh.optional(),
    /** Units of its service manager, like `tikv-20160`. */
    services: z
      .array(z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_.@-]*$/, { error: 'must be the name of a unit or a container' }))
      .default([]),
    /** Units are started by `sudo -n`, for a user that is not root. */
    sudo: z.boolean().default(false),
    /** Whose service manager runs the units: that of the system, or that of the user who looks at them. */
    systemd: z.enum(['system', 'user']).optional(),
    /** The services are containers of this engine. */
    containers: z.enum(['docker', 'podman']).optional(),
  })
  .refine(({ systemd, containers }) => !(systemd && containers), {
    path: ['containers'],
    error: 'does not go with `systemd`: a host runs its services by one of them',
  })
  .refine(({ sudo, systemd }) => !(sudo && systemd === 'user'), {
    path: ['sudo'],
    error: 'does not go with `systemd: user`: a user starts units of his own without it',
  })
  .describe('a host');

const COMMON = {
  name: name('prod-east'),
  environment: name('production').refine((text) => text !== 'lab', {
    error: 'is kept for labs that Medic made itself',
  }),
  autonomy: z.enum(AUTONOMY).default('observe'),
  /** The file with what is pre-approved; its own environment and autonomy do not count here. */
  policy: z.string().min(1).optional(),
  /** The folder with the team's own playbooks. */
  playbooks: z.string().min(1).optional(),
  hosts: z.array(Host).default([]).superRefine(differ),
  source: Source.optional(),
  tools: Tools.optional(),
};

/** What medic.yaml says of a service that Medic did not make, as far as all types have it. */
export interface FleetSubject extends SubjectSettings {
  readonly environment: string;
  readonly autonomy: Autonomy;
  readonly policy?: string;
  readonly playbooks?: string;
  /** What can be asked about it beside itself. */
  readonly tools?: ToolsConfig;
}

const [first, ...others] = await Promise.all(
  SUBJECT_TYPES.map(async ({ name: type, settings }) =>
    z
      .strictObject({ ...COMMON, type: z.literal(type), ...(await settings?.()) })
      .superRefine(mayActByItself)
      .superRefine(deploysOnHost)
      .describe('a subject'),
  ),
);
const Subject = z.discriminatedUnion('type', [
  first as NonNullable<typeof first>,
  ...others,
]) as unknown as z.ZodType<FleetSubject>;

/** `subjects` of medic.yaml: the services under care. */
export const Subjects = z.array(Subject).default([]).superRefine(differ);

/** A subject that stands in no file; words that say what is wrong with it, if something is. */
export function parseSubject(described: object): FleetSubject | string {
  const result = Subject.safeParse(described, { error: (issue) => phrase(issue, new Map()) });
  if (result.success) return result.data;
  return result.error.issues.map(({ path, message }) => `${dotted(path)} ${message}`).join('; ');
}

function mayActByItself(
  { autonomy, policy }: { readonly autonomy: Autonomy; readonly policy?: string },
  context: z.RefinementCtx,
): void {
  if (autonomy !== 'playbooks' || policy !== undefined) return;
  const message = 'needs a `policy` that says what may run without a person';
  context.addIssue({ code: 'custom', path: ['autonomy'], message, input: autonomy });
}

function deploysOnHost({ source, hosts }: Pick<FleetSubject, 'source' | 'hosts'>, context: z.RefinementCtx): void {
  if (source?.on === undefined || hosts.some(({ name, transport }) => name === source.on && transport !== 'none'))
    return;
  const message = 'must be one of the `hosts`, with a transport';
  context.addIssue({ code: 'custom', path: ['source', 'on'], message, input: source.on });
}
