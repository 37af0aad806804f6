import { existsSync } from 'node:fs';
import * as z from 'zod';
import type { DeployRule } from '../domain/deploy-rule.js';
import { NOTIFICATION_KINDS, type NotificationKind } from '../domain/notification.js';
import { type Authority, NOBODY } from '../policy/authority.js';
import { checkNames, type KnownNames } from './check-names.js';
import { Deploys } from './deploys.js';
import { Intake, type IntakeConfig } from './intake.js';
import { type KnowledgeConfig, KnowledgePlace } from './knowledge.js';
import { measuredDeploys } from './measured-deploys.js';
import { namesInMedic } from './medic-names.js';
import { differ, name } from './name.js';
import { placeFiles } from './named-files.js';
import { AUTHORITY, checkPeople, toAuthority } from './people.js';
import { SecretSource } from './secret-source.js';
import { type FleetSubject, Subjects } from './subject.js';
import { Tools, type ToolsConfig } from './tools.js';
import { tellsKnown, Waits, type WaitsConfig, waitsOf } from './waits.js';
import { parseYaml, readConfigText } from './yaml-file.js';
import type { YamlText } from './yaml-source.js';

const Name = name('team-hook');
const Kinds = z.array(z.enum(NOTIFICATION_KINDS)).min(1);
const Url = z.string().refine(isHttp, { error: 'must be an address like `https://hooks.example.com/medic`' });

/** Medic's own form, signed: for whatever the team has. */
const Webhook = z
  .strictObject({ name: Name, type: z.literal('webhook'), url: Url, secret: SecretSource, on: Kinds.optional() })
  .describe('a webhook');

/** Slack's address of an incoming webhook is itself the secret. */
const Slack = z
  .strictObject({ name: Name, type: z.literal('slack'), address: SecretSource, on: Kinds.optional() })
  .describe('a Slack webhook');

const PAGERDUTY = 'https://events.pagerduty.com/v2/enqueue';
/** What Medic repairs by itself wakes nobody. */
const PAGED: readonly NotificationKind[] = ['needs-you', 'escalated', 'taken', 'closed', 'budget', 'trouble'];

const PagerDuty = z
  .strictObject({
    name: Name,
    type: z.literal('pagerduty'),
    routingKey: SecretSource,
    url: Url.default(PAGERDUTY),
    on: Kinds.optional(),
  })
  .describe('a PagerDuty service');

const Target = z.discriminatedUnion('type', [Webhook, Slack, PagerDuty]);

export const Medic = z
  .strictObject({
    version: z.literal(1),
    notify: z.array(Target).default([]).superRefine(differ),
    waits: Waits.optional(),
    ...AUTHORITY,
    subjects: Subjects,
    intake: Intake,
    knowledge: KnowledgePlace,
    tools: Tools.optional(),
    deploys: Deploys,
  })
  .describe('medic.yaml')
  .superRefine(tellsKnown)
  .superRefine(checkPeople);

/** Somebody to tell, and of what. */
export type NotifyTarget = Told<z.infer<typeof Target>>;
type Told<T> = T extends unknown ? Omit<T, 'on'> & { readonly on: readonly NotificationKind[] } : never;

export interface MedicConfig {
  readonly notify: readonly NotifyTarget[];
  /** Who may answer, and how much runs without an answer. */
  readonly authority: Authority;
  readonly waits: WaitsConfig;
  /** The clusters under care; none: the lab of the home. */
  readonly subjects: readonly FleetSubject[];
  /** Absent: no alerts are taken. */
  readonly intake?: IntakeConfig;
  /** Absent: `knowledge/` beside the file, and nothing is published elsewhere. */
  readonly knowledge?: KnowledgeConfig;
  /** What can be asked beside any service. Those of a subject hold for it alone. */
  readonly tools?: ToolsConfig;
  /** What deploys are held against. Absent: nothing. */
  readonly deploys?: readonly DeployRule[];
  /** What is read all the same, and should be written in another way or not at all. */
  readonly warnings?: readonly string[];
}

/**
 * Loads `medic.yaml`, which belongs to the people of one installation. Without the file nobody is told, nobody is known,
 * and only the lab of the home is cared for.
 *
 * @param path - `null`: there is none
 * @param known - what else its names are told by
 * @throws MedicError `MEDIC_CONFIG_*` with file, line and column
 */
export async function loadMedic(path: string | null, known: KnownNames = {}): Promise<MedicConfig> {
  if (path === null || !existsSync(path))
    return { notify: [], authority: NOBODY, waits: waitsOf(undefined), subjects: [] };
  return parseMedic({ path, text: (await readConfigText(path)).text }, known);
}

/** The text of a medic.yaml, whose files are named from the folder of `path`. Throws `MEDIC_CONFIG_*`. */
export function parseMedic(text: YamlText, known: KnownNames = {}): MedicConfig {
  // The repository of a deploy is a name, and no file.
  const { deploys, ...places } = parseYaml(text, Medic);
  const { value, warnings: ofFiles } = placeFiles(places, text.path);
  const warnings = [
    ...ofFiles,
    ...uselessIn({ ...value, deploys }).map((why) => `${text.path}: ${why}`),
    ...checkNames(text, namesInMedic({ ...value, deploys }, known)),
  ];
  const { notify, waits, subjects: named, intake, knowledge, tools, ...rest } = value;
  // What is said of all holds for each that says nothing else.
  const subjects = tools ? named.map((subject) => ({ ...subject, tools: { ...tools, ...subject.tools } })) : named;
  return {
    notify: notify.map((target) => ({ ...target, on: target.on ?? usualKinds(target) })),
    authority: toAuthority(rest),
    waits: waitsOf(waits),
    subjects,
    ...(intake ? { intake } : {}),
    ...(knowledge ? { knowledge } : {}),
    ...(tools ? { tools } : {}),
    ...(deploys ? { deploys } : {}),
    ...(warnings.length > 0 ? { warnings } : {}),
  };
}

function uselessIn(config: z.infer<typeof Medic>): readonly string[] {
  const { tools, deploys = [], subjects } = config;
  return [
    ...(tools && subjects.length === 0 && deploys.length === 0 ? ['`tools` are for subjects, and it names none'] : []),
    ...(measuredDeploys(config).length === deploys.length
      ? []
      : ['`deploys` are measured by `tools.prometheus`, which it does not name']),
  ];
}

const usualKinds = ({ type }: z.infer<typeof Target>): readonly NotificationKind[] =>
  type === 'pagerduty' ? PAGED : NOTIFICATION_KINDS;

function isHttp(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username } = new URL(text);
  return /^https?:$/.test(protocol) && username === '';
}
