import { describe, expect, it } from '@jest/globals';
import { buildApplyCall } from '../../../src/changes/commands.js';
import { planComposeEdits } from '../../../src/changes/compose-edits.js';
import type { ComposeSurvey } from '../../../src/changes/compose-survey.js';
import { checkEnvFile, checkRecreation, describeEffects } from '../../../src/changes/prepare-recreate.js';
import type { HostChange } from '../../../src/domain/changes/prepared.js';
import { redact } from '../../../src/domain/text/redact.js';
import { type ComposeService, changesExecutedText } from '../../../src/policy/changes/compose.js';
import { differs } from '../drift/comparisons.js';

const CONF = { type: 'bind', source: '/srv/conf', target: '/conf', read_only: true };
const API = { image: 'api:1', command: ['sh', '-c', '$$START'], user: '999', cap_drop: ['ALL'], volumes: [CONF] };

const surveyOf = (edit: ComposeService, db: ComposeService = {}): ComposeSurvey => ({
  service: 'api',
  container: {
    Id: 'c',
    Image: 'i',
    Config: { User: '999' },
    HostConfig: {
      CapDrop: ['ALL'],
      NetworkMode: 'shop',
      PortBindings: {
        '80/tcp': [{ HostIp: '', HostPort: '8080' }],
        '90/tcp': [{ HostIp: '127.0.0.1', HostPort: '90' }],
      },
    },
    Mounts: [{ Source: '/srv/conf', Destination: '/conf', RW: false }],
  },
  written: ['/conf', '/data', '/data/rows'],
  before: { services: { api: API, db: {} } },
  after: { services: { api: { ...API, ...edit }, db }, volumes: { other: { name: 'other' } } },
  resolved: '',
  image: { Id: 'i', Config: {} },
});

describe('recreating a container', () => {
  it('accepts new variables and limits, and announces the files that are lost', () => {
    const survey = surveyOf({ environment: { MODE: 'fast' }, mem_limit: '1000000000' });
    expect(checkRecreation(survey, [], [])).toBeNull();
    expect(describeEffects(survey).map((line) => line.split(': ')[1])).toEqual(['/data/rows', 'MODE']);
  });

  it.each<ComposeService>([
    { privileged: true },
    { cap_add: ['SYS_ADMIN'] },
    { cap_drop: [] },
    { user: '0' },
    { user: undefined },
    { pid: 'host' },
    { network_mode: 'host' },
    { security_opt: ['seccomp:unconfined'] },
    { devices: [{ source: '/dev/sda' }] },
    { volumes: [{ ...CONF, source: '/' }] },
    { volumes: [{ ...CONF, read_only: false }] },
    { volumes: [{ type: 'volume', source: 'other', target: '/other' }] },
    { ports: [{ target: 90, published: '90' }] },
    { ports: [{ target: 5432 }] },
    { a_future_key: true },
  ])('forbids %j', (edit) => {
    expect(checkRecreation(surveyOf(edit), [], [])?.code).toBe('MEDIC_POLICY_FORBIDDEN');
  });

  it('gives back a mount that the healthy container had', () => {
    const mounts = differs('unit', 'Mounts', ['["/srv/conf:/conf:rw"]', '["/srv/conf:/conf:ro"]']);
    expect(checkRecreation(surveyOf({ volumes: [{ ...CONF, read_only: false }] }), [mounts], [])).toBeNull();
  });

  it.each([
    { target: 81, published: '8080' },
    { target: 80, published: '8081' },
    { target: 1, host_ip: '127.0.0.1' },
  ])('accepts the port %j', (port) => {
    expect(checkRecreation(surveyOf({ ports: [port] }), [], [])).toBeNull();
  });

  it('detaches a data volume only if the healthy container did not have it', () => {
    const base = surveyOf({});
    const Mounts = [...base.container.Mounts, { Source: '/srv/db', Destination: '/db', RW: true }];
    const survey = { ...base, container: { ...base.container, Mounts } };
    expect(checkRecreation(survey, [], ['/db/main'])?.code).toBe('MEDIC_POLICY_FORBIDDEN');
    expect(checkRecreation(survey, [differs('unit', 'Mounts', ['[]', '["/srv/db:/db:rw"]'])], ['/db/main'])).toBeNull();
  });

  it('edits an env file only if the project reads it', () => {
    expect(checkEnvFile('/etc/other.env', surveyOf({}))).not.toBeNull();
    expect(checkEnvFile('/srv/.env', surveyOf({ environment: { MODE: 'fast' } }))).toBeNull();
  });

  it('answers a right and a wrong guess at a secret alike', () => {
    const guess = (word: string) =>
      planComposeEdits('/.env', 'PASSWORD=hunter22\n', [{ old: `PASSWORD=${word}`, new: '' }]);
    expect(guess('hunter22')).toEqual(guess('hunter23'));
  });

  it('refuses to lose data, or to change another service', () => {
    expect(checkRecreation(surveyOf({}), [], ['/data'])?.code).toBe('MEDIC_POLICY_FORBIDDEN');
    expect(checkRecreation(surveyOf({}, { privileged: true }), [], [])).not.toBeNull();
  });

  it.each<[ComposeService, boolean]>([
    [{ command: ['sh'] }, true],
    [{ environment: { LD_PRELOAD: '/x.so' } }, true],
    [{ environment: { START: 'id' } }, true],
    [{ environment: { PYTHONSTARTUP: '/x' } }, true],
    [{ environment: { MODE: 'fast' } }, false],
  ])('knows whether %j changes what runs', (edit, expected) => {
    const { before, after } = surveyOf(edit);
    expect(changesExecutedText(before, after)).toBe(expected);
  });

  it.each([
    [{ old: 'b: 2', new: 'b: 3' }, true],
    [{ old: 'b:', new: 'c:' }, false],
    [{ old: 'b: 2', new: 'b: [' }, false],
    [{ old: '', new: 'include: [other.yaml]' }, false],
  ])('checks the edit %j', (edit, isAccepted) => {
    expect(planComposeEdits('/compose.yaml', 'a: 1\nb: 2\n', [edit]).ok).toBe(isAccepted);
  });
});

it.each<HostChange>([
  { kind: 'control-unit', operation: 'restart', recreate: { file: '/srv/compose.yaml', edits: [] } },
  { kind: 'set-container', property: 'Network.shop', value: 'api' },
  { kind: 'set-container', property: 'PidsLimit', value: '100' },
])('the script for %j has nothing that would be refused as a secret', (change) => {
  const unit = { name: 'api', manager: 'docker', member: 'api' } as const;
  const site = { host: 'api', sudo: false, folder: 'journal/1', dataDirs: [], unit };
  const { command } = buildApplyCall({ change, site, before: null });
  expect(redact(command, { known: [] }).text).toBe(command);
});
