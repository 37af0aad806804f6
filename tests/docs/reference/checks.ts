import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { describeService } from '../../../app/cli/check/modes.js';
import { listCheckOwners, loadSubjectChecks } from '../../../app/config/checks.js';
import { parseMedicConfig } from '../../../app/config/medic.js';
import { listPacks } from '../../../app/config/packs.js';
import type { CheckSet } from '../../../src/checks/definition.js';
import { describeCheck } from '../../../src/checks/record.js';
import { code, codes, joinBlocks, table } from './markdown.js';

const hosts = [1, 2, 3].map((n) => ({ name: `node-${n}`, address: `192.0.2.${n}`, transport: 'ssh', sudo: true }));

const SERVICE = { type: 'service', unit: 'example', port: 8080, hosts };
const TYPES = {
  TiKV: {
    type: 'tikv',
    pd: { endpoints: ['http://pd:2379'] },
    tools: { prometheus: { url: 'http://prometheus:9090' } },
    hosts,
  },
  Redis: { type: 'redis', redis: { endpoints: ['redis:6379'] }, hosts },
};
const ADDITIONS = {
  Containers: {
    type: 'service',
    port: 80,
    hosts: [{ name: 'a', address: 'a', transport: 'ssh', ssh: { address: 'localhost' }, container: 'a' }],
  },
  Kubernetes: { type: 'service', kubernetes: { namespace: 'shop', workloads: ['deployment/api'] } },
  'Source code': { ...SERVICE, source: { repository: '.', running: 'cat REVISION', deploy: 'deploy {{revision}}' } },
};

export async function renderChecks(): Promise<string> {
  const service = await listRows(SERVICE);
  const sections = [renderSection('Service', 'Every `type: service` with host access has these.', service)];
  for (const [name, settings] of Object.entries(TYPES))
    sections.push(renderType(name, await listRows(settings), service));
  for (const use of listPacks()) {
    const { extends: parent } = parse(readFileSync(`packs/${use}/pack.yaml`, 'utf8'));
    const base = parent ? await listRows({ use: parent, hosts }) : service;
    sections.push(renderAddition(use, await listRows({ use, hosts }), parent ?? 'service', base));
  }
  for (const [name, settings] of Object.entries(ADDITIONS))
    sections.push(renderAddition(name, await listRows(settings), 'service', service));
  return joinBlocks(
    '# Checks and failure modes',
    'These come with Medic. `medic check list` and `medic check modes` print those of your own services, and you can ' +
      '[tune or disable](../checks.md#tune-or-disable-a-check) a check by its ID. A check with the severity `info` ' +
      'opens no ticket. A cause without a repair is escalated with advice, unless ' +
      '[reverting a change](../repairs.md#reverting-a-change) repairs it.',
    'The exact condition and the advice of each YAML check are in its file under `checks/` or `packs/`.',
    ...sections,
  );
}

type Rows = readonly (readonly string[])[];

const renderSection = (name: string, note: string, [coded = [], written = [], modes = []]: readonly Rows[]) =>
  joinBlocks(
    `## ${name}`,
    note,
    table(['Check in code', 'Passes while', 'Fails when'], coded),
    table(['Check in YAML', 'Failure', 'Settings'], written),
    table(['Cause', 'Meaning', 'Repair'], modes),
  );

/** Rows that a generic service has too are only named. */
function renderType(name: string, tables: readonly Rows[], service: readonly Rows[]): string {
  const isShared = (row: readonly string[]) => service.flat().some((other) => other.join() === row.join());
  const shared = tables.flat().flatMap((row) => (isShared(row) ? row.slice(0, 1) : []));
  const own = tables.map((rows) => rows.filter((row) => !isShared(row)));
  return renderSection(name, `It shares these with a [service](#service): ${shared.join(', ')}.`, own);
}

function renderAddition(name: string, tables: readonly Rows[], baseName: string, base: readonly Rows[]): string {
  const added = tables.map((rows, at) => rows.filter(([id]) => !base[at]?.some(([other]) => other === id)));
  return renderSection(name, `These add to those of [${baseName}](#${baseName}).`, added);
}

/** Lists the checks in code, the checks in YAML and the causes of a production service with these settings. */
async function listRows(settings: object): Promise<readonly Rows[]> {
  const text = JSON.stringify({ version: 1, subjects: [{ name: 'example', environment: 'production', ...settings }] });
  const [owner] = listCheckOwners(parseMedicConfig({ path: 'medic.yaml', text }).subjects);
  if (!owner) throw new Error('the example has no service');
  const set = await loadSubjectChecks(owner, null);
  const { contributions } = await describeService({ name: 'example', owner, set });
  const modes = contributions
    .flatMap((one) => one.modes)
    .map(({ cause, title, actions, playbooks }) => ({ cause, title, repair: codes([...actions, ...playbooks]) }));
  const written = set.checks.filter(({ enabled }) => enabled);
  return [
    set.codedChecks.map(({ name, title, use, failsWhen = '' }) => [
      code(name),
      use === 'evidence' ? `${title} (\`info\`)` : title,
      failsWhen,
    ]),
    written.map((check) => [code(check.id), describeCheck(check), describeSettings(check)]),
    modes
      .filter(({ cause, repair }) => repair !== '' || !written.some(({ id }) => id === cause))
      .map(({ cause, title, repair }) => [code(cause), title, repair]),
  ];
}

const describeSettings = ({ severity, symptom, risk, forMs, roles, params }: CheckSet['checks'][number]): string =>
  [
    symptom ? `a cause of ${codes(symptom)}` : severity,
    risk ? `${risk} risk` : '',
    forMs > 0 ? `for ${forMs % 60_000 === 0 ? `${forMs / 60_000} min` : `${forMs / 1_000} s`}` : '',
    roles ? `on ${roles.join(', ')}` : '',
    codes(Object.entries(params).map(([name, value]) => `${name}: ${value}`)),
  ]
    .filter((part) => part !== '')
    .join('; ');
